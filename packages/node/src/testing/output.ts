import type { LogOptions } from "@waggle/swarm-agent";
import type { LogLine } from "@waggle/swarm-state";
import { onAbort } from "@waggle/swarm-state/internal";

/** The output of the simulated tasks on one host. A task has none until `print` is called. */
export class SimulatedOutput {
  readonly #now: () => number;
  readonly #lines = new Map<string, LogLine[]>();
  #changed = Promise.withResolvers<undefined>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Adds a line to the standard output of a task. */
  print(taskId: string, text: string): void {
    const lines = this.#lines.getOrInsert(taskId, []);
    lines.push({ stream: "stdout", timestampMs: this.#now(), text: Buffer.from(text) });
    this.wake();
  }

  /** Makes the readers check whether their tasks have ended. */
  wake(): void {
    this.#changed.resolve(undefined);
    this.#changed = Promise.withResolvers();
  }

  async *read(
    taskId: string,
    options: LogOptions,
    isRunning: () => boolean,
  ): AsyncGenerator<LogLine> {
    const { follow, tail = Infinity, sinceMs = -Infinity, signal } = options;
    const wanted = () =>
      (this.#lines.get(taskId) ?? []).filter((line) => line.timestampMs >= sinceMs);
    let next = Math.max(0, wanted().length - tail);
    const release = onAbort(signal, () => this.wake());
    try {
      while (!signal.aborted) {
        const line = wanted()[next];
        if (line !== undefined) {
          next += 1;
          yield line;
        } else if (follow && isRunning()) await this.#changed.promise;
        else return;
      }
    } finally {
      release();
    }
  }
}
