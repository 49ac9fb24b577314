/** The first and the longest delay between attempts. */
export interface BackoffRange {
  readonly minMs: number;
  readonly maxMs: number;
}

/** Returns `minMs`, doubled once for each earlier failure, but at most `maxMs`. */
export function backoffMs(earlierFailures: number, { minMs, maxMs }: BackoffRange): number {
  return Math.min(minMs * 2 ** earlierFailures, maxMs);
}

/** Counts failures in a row, and returns the delay after each. */
export class Backoff {
  readonly #range: BackoffRange;
  #failures = 0;

  constructor(minMs: number, maxMs: number) {
    this.#range = { minMs, maxMs };
  }

  /** Call it after a failure. Returns the delay before the next attempt. */
  next(): number {
    return backoffMs(this.#failures++, this.#range);
  }

  /** Call it after a success. */
  reset(): void {
    this.#failures = 0;
  }
}
