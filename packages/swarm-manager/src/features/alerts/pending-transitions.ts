import { ALERT_AFTER_MS } from "./limits.ts";

/**
 * A message also includes the changes that have lasted this long. It waits for more recent ones,
 * for at most twice this time.
 */
const ALERT_GROUP_WAIT_MS = 15_000;

/**
 * An alert transition: `began` for a problem without an alert, `ended` for an alert whose problem
 * is gone.
 */
type Direction = "began" | "ended";

/**
 * The result of one comparison of the problems with the open alerts: each difference, and how long
 * it has lasted. If a difference disappears and returns, its time starts at zero.
 */
export class PendingTransitions {
  readonly #nowMs: number;
  readonly #previousSinceMs: ReadonlyMap<string, number>;
  readonly #sinceMs = new Map<string, number>();
  #longestMs = 0;
  #newestSinceMs = -Infinity;

  constructor(nowMs: number, previous: PendingTransitions | undefined) {
    this.#nowMs = nowMs;
    this.#previousSinceMs = previous === undefined ? new Map() : previous.#sinceMs;
  }

  /**
   * Records a difference that has lasted until `untilMs`. Returns when it was first seen, and
   * whether it is old enough to report.
   */
  note(
    direction: Direction,
    key: string,
    untilMs: number,
  ): { sinceMs: number; hasLasted: boolean } {
    const name = `${direction} ${key}`;
    const sinceMs = this.#previousSinceMs.get(name) ?? this.#nowMs;
    const lastedMs = untilMs - sinceMs;
    this.#sinceMs.set(name, sinceMs);
    this.#longestMs = Math.max(this.#longestMs, lastedMs);
    this.#newestSinceMs = Math.max(this.#newestSinceMs, sinceMs);
    return { sinceMs, hasLasted: lastedMs >= ALERT_GROUP_WAIT_MS };
  }

  /**
   * A message is due when one difference has lasted for a minute. It waits a little for a more
   * recent one, so that it can report both.
   */
  get isMessageDue(): boolean {
    const hasYoungDifference = this.#nowMs - this.#newestSinceMs < ALERT_GROUP_WAIT_MS;
    const waitMs = hasYoungDifference ? 2 * ALERT_GROUP_WAIT_MS : 0;
    return this.#longestMs >= ALERT_AFTER_MS + waitMs;
  }
}
