import { readFileSync } from "node:fs";
import { unlessCodes } from "../../system/files.ts";
import { CHECK_FILE_BYTES_MIN } from "./limits.ts";

/** How long a pause would take. */
export interface PauseForecast {
  /** If one thread reads all changes, as fast as those of the last pass. */
  readonly likelyMs: number;
  /** If all threads read, and no more than the last pass did. */
  readonly leastMs: number;
  /** How long the last pass took to read its changes. */
  readonly lastPassMs: number;
}

/**
 * Measures how fast a pass reads. It leaves out the time of the network, and the time in which
 * other programs had the processor: the paused tasks will leave it free.
 */
export class ReadMeter {
  #workMs = 0;
  #weight = 0;
  #start = schedulerTimes();
  #shareOfProcessor = 1;

  /** Passes the records of a pass on, and measures the time that they take to produce. */
  *measure<T>(records: Iterator<T>, weight: number): Generator<T> {
    [this.#workMs, this.#weight, this.#start] = [0, weight, schedulerTimes()];
    try {
      for (;;) {
        const startMs = performance.now();
        const next = records.next();
        this.#workMs += performance.now() - startMs;
        if (next.done === true) break;
        yield next.value;
      }
    } finally {
      records.return?.();
    }
    const end = schedulerTimes();
    const [ran, waited] = [end.ran - this.#start.ran, end.waited - this.#start.waited];
    this.#shareOfProcessor = ran > 0 ? ran / (ran + waited) : 1;
  }

  /** @param fixedMs - What a pause takes before it reads. */
  forecast(weight: number, fixedMs: number, threads: number): PauseForecast {
    const lastPassMs = this.#workMs * this.#shareOfProcessor;
    const ratio = this.#weight === 0 ? 0 : weight / this.#weight;
    return {
      likelyMs: fixedMs + lastPassMs * ratio,
      leastMs: fixedMs * this.#shareOfProcessor + (lastPassMs * Math.min(ratio, 1)) / threads,
      lastPassMs,
    };
  }
}

/** What reading entries of these sizes costs, in bytes. */
export function weightOf(sizes: Iterable<number>): number {
  let weight = 0;
  for (const size of sizes) weight += size + CHECK_FILE_BYTES_MIN;
  return weight;
}

/** For how long this thread has run, and has waited for a processor. */
function schedulerTimes(): { readonly ran: number; readonly waited: number } {
  const text = unlessCodes(["ENOENT"], () => readFileSync("/proc/thread-self/schedstat", "latin1"));
  const [ran = 0, waited = 0] = text?.split(" ").map(Number) ?? [];
  return { ran, waited };
}
