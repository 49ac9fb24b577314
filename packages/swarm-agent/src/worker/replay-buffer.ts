import type { ExecOutput } from "@waggle/swarm-state";
import { orAborted } from "@waggle/swarm-state/internal";
import { ONE_OFF_KEPT_BYTES, ONE_OFF_KEPT_PARTS } from "../limits.ts";

/**
 * Reads the output of a command as fast as its reader. Keeps the latest part, so that another
 * reader can continue.
 */
export class OutputReplayBuffer {
  readonly #source: AsyncIterator<ExecOutput>;
  /** Oldest first. `start` is the number of bytes before the part. */
  readonly #parts: (ExecOutput & { readonly start: number })[] = [];
  #bytes = 0;
  #isOver = false;
  /** The read of the source that is in progress, or has failed. */
  #reading: Promise<void> | undefined;

  constructor(source: AsyncIterable<ExecOutput>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** Whether the output can be read from this position on. */
  has(position: number): boolean {
    return position >= (this.#parts[0]?.start ?? 0) && position <= this.#bytes;
  }

  /**
   * Reads the output from a position. Only one reader at a time: abort the `signal` of the earlier
   * one.
   */
  async *from(first: number, signal: AbortSignal): AsyncGenerator<ExecOutput> {
    let position = first;
    while (position < this.#bytes || !this.#isOver) {
      signal.throwIfAborted();
      const part = position < this.#bytes && this.#parts.findLast(({ start }) => start <= position);
      if (!part) {
        await orAborted((this.#reading ??= this.#read()), signal);
        continue;
      }
      const data = part.data.subarray(position - part.start);
      position += data.length;
      yield { stream: part.stream, data };
    }
  }

  /** Reads the rest without a reader. */
  async discard(): Promise<void> {
    while (!this.#isOver) await (this.#reading ??= this.#read());
  }

  async #read(): Promise<void> {
    const next = await this.#source.next();
    this.#reading = undefined;
    this.#isOver = next.done === true;
    if (next.done === true) return;
    const parts = this.#parts;
    while (
      parts.length >= ONE_OFF_KEPT_PARTS ||
      this.#bytes - (parts[0]?.start ?? this.#bytes) > ONE_OFF_KEPT_BYTES
    ) {
      parts.shift();
    }
    parts.push({ ...next.value, start: this.#bytes });
    this.#bytes += next.value.data.length;
  }
}
