import { FAILURE_LINES_MAX, FAILURE_LINES_MS, LOGGED_PATH_LENGTH_MAX } from "../limits.ts";
import { FairShareLimiter } from "./fair-share.ts";
import { ResponseTallies, type ResponseTally } from "./response-tallies.ts";

/** A request that got status 502, 503 or 504 from the relay, or whose response broke off. */
export interface Failure {
  /** When it failed, in ISO 8601. The log gets it later. */
  readonly at: string;
  readonly status: number | "aborted";
  readonly cause: string;
  readonly route: string;
  readonly target: string | undefined;
  readonly method: string;
  readonly path: string;
  readonly client: string;
}

export interface FailureReport {
  readonly failures: readonly Failure[];
  /** The number of further failures, by status. */
  readonly leftOut: Readonly<Record<string, number>>;
  /** Present if a process has closed or refused connections at its limit. */
  readonly isFull?: true;
  /** Absent if there are none, and from a running relay from before 0.17.0. */
  readonly tallies?: readonly ResponseTally[];
}

/**
 * Keeps the failures of one process until they are fetched. A flood with one route and cause cannot
 * crowd out the others.
 */
export class FailureLog {
  readonly tallies: ResponseTallies = new ResponseTallies();
  isFull = false;
  #failures: Failure[] = [];
  #leftOut: Record<string, number> = {};
  #lines = new FairShareLimiter(FAILURE_LINES_MAX);
  #sinceMs = performance.now();

  add(failure: Failure): void {
    const key = `${failure.route} ${failure.cause}`;
    if (this.#lines.hasCapacity(key)) {
      this.#lines.take(key);
      // A query often has secrets.
      const path = failure.path.slice(0, LOGGED_PATH_LENGTH_MAX).replace(/\?.*/s, "");
      this.#failures.push({ ...failure, path });
    } else this.#leaveOut(failure.status, 1);
  }

  /** Adds the report of another process. */
  merge({ failures, leftOut, isFull, tallies = [] }: FailureReport): void {
    for (const tally of tallies) this.tallies.merge(tally);
    this.isFull ||= isFull ?? false;
    for (const failure of failures) this.add(failure);
    for (const [status, count] of Object.entries(leftOut)) this.#leaveOut(status, count);
  }

  /** Returns and clears the failures. Only this frees capacity for more. */
  take(): FailureReport {
    const { isFull } = this;
    const report = { failures: this.#failures, leftOut: this.#leftOut, ...(isFull && { isFull }) };
    [this.#failures, this.#leftOut, this.isFull] = [[], {}, false];
    if (performance.now() - this.#sinceMs >= FAILURE_LINES_MS) {
      [this.#lines, this.#sinceMs] = [new FairShareLimiter(FAILURE_LINES_MAX), performance.now()];
    }
    const tallies = this.tallies.take();
    return tallies.length === 0 ? report : { ...report, tallies };
  }

  #leaveOut(status: number | string, count: number): void {
    this.#leftOut[status] = (this.#leftOut[status] ?? 0) + count;
  }
}
