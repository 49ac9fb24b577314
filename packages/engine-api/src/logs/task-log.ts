import { LOG_BACKLOG_WAIT_MS, LOG_ORDER_WAIT_MS, LOG_UNKNOWN_BACKLOG_WAIT_MS } from "../limits.ts";
import type { LogLine } from "../ports.ts";

/** The state of the merge that decides how long a task's log delays the others. */
interface MergeProgress {
  readonly nowMs: number;
  readonly isFollowing: boolean;
  /** When any task last reported its line count. */
  readonly lastReportAtMs: number;
}

/** The next lines of one task in a merged log. */
export class TaskLog<T> {
  readonly task: T;
  /** Number of lines that existed when reading began. `undefined`: not known yet, or never. */
  backlog: number | undefined;
  isEnded = false;
  /** When the current lines arrived. */
  arrivedAtMs = 0;
  #lines: readonly LogLine[] = [];
  #index = 0;
  #taken = 0;
  #emptySinceMs: number;
  #isLive: boolean;
  #onEmpty: () => void = () => undefined;

  constructor(task: T, nowMs: number, isLive: boolean) {
    this.task = task;
    this.#isLive = isLive;
    this.#emptySinceMs = nowMs;
  }

  /** The next line. `undefined`: more may come, unless the log has ended. */
  get next(): LogLine | undefined {
    return this.#lines[this.#index];
  }

  /** Whether the next line existed when reading began. */
  get isInBacklog(): boolean {
    return this.#taken < (this.backlog ?? 0);
  }

  /** Whether the line count has been reported, or is known to be unavailable. */
  get hasReported(): boolean {
    return this.backlog !== undefined || this.isEnded || this.next !== undefined;
  }

  /**
   * Adds lines. Only allowed when all earlier ones were taken. Resolves when these are taken too.
   */
  put(lines: readonly LogLine[], nowMs: number): Promise<void> {
    this.#lines = lines;
    this.#index = 0;
    this.arrivedAtMs = nowMs;
    return new Promise((resolve) => {
      this.#onEmpty = resolve;
    });
  }

  /** Removes the next line. */
  take(nowMs: number): void {
    this.#index += 1;
    this.#taken += 1;
    if (this.#index < this.#lines.length) return;
    this.#emptySinceMs = nowMs;
    this.discard();
  }

  /** Drops the current lines. */
  discard(): void {
    this.#lines = [];
    this.#index = 0;
    this.#onEmpty();
  }

  /**
   * How long a line of another task still has to wait because an earlier one of this task may come.
   * `lineAtMs`: when that line arrived.
   */
  holdsBackForMs(lineAtMs: number, { nowMs, isFollowing, lastReportAtMs }: MergeProgress): number {
    if (isFollowing && (this.#isLive || this.#taken >= (this.backlog ?? Infinity))) {
      return lineAtMs + LOG_ORDER_WAIT_MS - nowMs;
    }
    const isUnknown = isFollowing && this.backlog === undefined;
    const waitMs = isUnknown ? LOG_UNKNOWN_BACKLOG_WAIT_MS : LOG_BACKLOG_WAIT_MS;
    // The nodes are dialed one after the other. While others still report, this one may be next.
    const sinceMs = Math.max(this.#emptySinceMs, isUnknown ? lastReportAtMs : -Infinity);
    const leftMs = sinceMs + waitMs - nowMs;
    if (leftMs <= 0) this.#isLive = true;
    return leftMs;
  }
}
