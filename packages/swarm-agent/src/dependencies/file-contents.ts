import type { Config, Dependency, FileContent, Secret } from "@waggle/swarm-state";
import { forwardAbort, sleep } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { ExecutorError } from "../errors.ts";
import type { FileContents, StepOptions } from "../executor.ts";
import { FILE_CONTENT_WAIT_MS } from "../limits.ts";

export function isFile(item: Dependency): item is Secret | Config {
  return item.kind === "secret" || item.kind === "config";
}

/** The secrets and configs of the node's tasks. */
export class FileContentStore implements FileContents {
  readonly #clock: AgentClock;
  readonly #files = new Map<string, FileContent>();
  /** A controller for each waiting `get`, aborted when the file arrives. */
  readonly #waiting = new Map<string, Set<AbortController>>();

  constructor(clock: AgentClock) {
    this.#clock = clock;
  }

  put({ kind, id, spec }: Secret | Config): void {
    this.#files.set(`${kind}/${id}`, spec);
    for (const waiting of this.#waiting.get(`${kind}/${id}`) ?? []) waiting.abort();
  }

  remove(kind: "secret" | "config", id: string): void {
    this.#files.delete(`${kind}/${id}`);
  }

  clear(): void {
    this.#files.clear();
  }

  async get(kind: "secret" | "config", id: string, { signal }: StepOptions): Promise<FileContent> {
    const key = `${kind}/${id}`;
    if (!this.#files.has(key)) await this.#arrival(key, signal);
    signal.throwIfAborted();
    const file = this.#files.get(key);
    if (file !== undefined) return file;
    throw new ExecutorError("temporary", `${kind} ${id} has not arrived from the managers yet`);
  }

  async #arrival(key: string, signal: AbortSignal): Promise<void> {
    const arrived = new AbortController();
    const waiting = this.#waiting.getOrInsert(key, new Set()).add(arrived);
    const release = forwardAbort(signal, arrived);
    try {
      await sleep(this.#clock, FILE_CONTENT_WAIT_MS, arrived.signal);
    } finally {
      release();
      waiting.delete(arrived);
      if (waiting.size === 0) this.#waiting.delete(key);
    }
  }
}
