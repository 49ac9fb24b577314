import type { LogLine } from "../executor.ts";
import { SEARCH_TAIL_MAX } from "./limits.ts";

/**
 * Counts the lines of a log tail, including all lines that share the timestamp of its first line.
 */
export class TailCounter {
  sinceMs: number;
  count = 0;
  readonly #tail: number;
  readonly #counts = new Map<number, number>();

  constructor(tail: number, sinceMs = 0) {
    this.#tail = tail;
    this.sinceMs = sinceMs;
  }

  /** Resolves to whether any line has counted. */
  async add(batches: AsyncIterable<readonly LogLine[]>): Promise<boolean> {
    let hasCounted = false;
    for await (const lines of batches) {
      for (const { timestampMs: ms } of lines) {
        if (ms < this.sinceMs) continue;
        hasCounted = true;
        this.count += 1;
        if (this.#tail <= SEARCH_TAIL_MAX) this.#counts.set(ms, (this.#counts.get(ms) ?? 0) + 1);
      }
      if (this.count >= 2 * this.#tail) this.trim();
    }
    return hasCounted;
  }

  trim(): void {
    let lines = 0;
    const times = Float64Array.from(this.#counts.keys()).sort();
    this.dropBefore(
      times.findLast((ms) => (lines += this.#counts.get(ms) ?? 0) >= this.#tail) ?? 0,
    );
  }

  dropBefore(sinceMs: number): void {
    if (sinceMs <= this.sinceMs) return;
    this.sinceMs = sinceMs;
    for (const [ms, lines] of this.#counts) {
      if (ms >= sinceMs) continue;
      this.#counts.delete(ms);
      this.count -= lines;
    }
  }
}
