import type { Task } from "@waggle/swarm-state";
import { LOG_REPORTS_WAIT_MS } from "../limits.ts";
import type { LogLine } from "../ports.ts";
import { TaskLog } from "./task-log.ts";

/** Output of a task: single lines, or several at a time. */
export type TaskLines = AsyncIterable<LogLine | readonly LogLine[]>;

export interface LogMergeOptions<T = Task> {
  /** Whether new lines are expected after the existing ones. */
  readonly isFollowing: boolean;
  /**
   * Number of existing lines to return, from the end and of all tasks together. `undefined` means
   * all.
   */
  readonly tail: number | undefined;
  /** A clock that never goes back. Default: `performance.now`. */
  readonly now?: () => number;
  /** Called when the output of a task cannot be read. The others continue. */
  readonly onFailure: (task: T, error: unknown) => void;
}

/**
 * Merges the output of many tasks by time. It buffers one batch of lines per task, and reads the
 * next when that batch is consumed. A slow task delays the others for a limited time. After that,
 * its lines may appear out of order. A node's search results count as the output of one task.
 */
export class LogMerge<T extends Pick<Task, "id"> = Task> {
  readonly #options: LogMergeOptions<T>;
  readonly #now: () => number;
  /** Whether no existing lines are read, so that there are none to wait for. */
  readonly #isLiveOnly: boolean;
  /** Later reports do not prolong the wait for the other tasks. */
  readonly #reportsEndAtMs: number;
  /** Logs with lines, in the order of `isBefore`. */
  readonly #ready: TaskLog<T>[] = [];
  /** Logs that have not ended, and whose next lines did not arrive yet. */
  readonly #empty = new Set<TaskLog<T>>();
  /**
   * The number of backlog lines to skip, so that only the last `tail` remain. `undefined` until all
   * tasks have reported their line counts.
   */
  #linesToSkip: number | undefined;
  #backlogs: TaskLog<T>[] = [];
  #lastReportAtMs = -Infinity;
  #isClosed = false;
  #hasChanged = false;
  #wake: () => void = () => undefined;

  constructor(options: LogMergeOptions<T>) {
    this.#options = options;
    this.#now = options.now ?? ((): number => performance.now());
    this.#isLiveOnly = options.isFollowing && options.tail === 0;
    this.#linesToSkip = options.tail === undefined || this.#isLiveOnly ? 0 : undefined;
    // To find the last lines, all counts are needed.
    this.#reportsEndAtMs =
      options.tail === undefined ? this.#now() + LOG_REPORTS_WAIT_MS : Infinity;
  }

  /**
   * Reads the output of a task. Resolves when it has ended. Never rejects. The others do not wait
   * for the existing lines of a task that `isLate`.
   */
  async read(
    task: T,
    open: (onBacklog: (lines: number) => void) => TaskLines,
    { isLate = false }: { readonly isLate?: boolean } = {},
  ): Promise<void> {
    const log = new TaskLog(task, this.#now(), isLate || this.#isLiveOnly);
    this.#empty.add(log);
    if (this.#linesToSkip === undefined) this.#backlogs.push(log);
    const onBacklog = (lines: number): void => {
      log.backlog = lines;
      this.#lastReportAtMs = Math.min(this.#now(), this.#reportsEndAtMs);
      this.notify();
    };
    try {
      for await (const item of open(onBacklog)) {
        const lines = isList(item) ? item : [item];
        if (lines.length > 0 && !this.#isClosed) await this.#put(log, lines);
      }
    } catch (error) {
      this.#options.onFailure(task, error);
    }
    log.isEnded = true;
    this.#empty.delete(log);
    this.notify();
  }

  /** Passes lines that are ready to `accept`, until it returns false. */
  take(accept: (task: T, line: LogLine) => boolean): void {
    const nowMs = this.#now();
    for (;;) {
      const log = this.#ready[0];
      if (log === undefined || this.#waitMs(log, nowMs) > 0) return;
      // Lines of one task often follow each other, so compare with the next task only.
      const second = this.#ready[1];
      let acceptsMore = true;
      for (let line = log.next; line !== undefined && acceptsMore; line = log.next) {
        if (second !== undefined && isBefore(second, log)) break;
        if (log.isInBacklog && this.#linesToSkip !== undefined && this.#linesToSkip > 0) {
          this.#linesToSkip -= 1;
        } else acceptsMore = accept(log.task, line);
        log.take(nowMs);
      }
      this.#ready.shift();
      if (log.next === undefined) this.#empty.add(log);
      else this.#insert(log);
      if (!acceptsMore) return;
    }
  }

  /** Resolves when `take` may have more lines, or a log has ended. */
  async changed(): Promise<void> {
    const [first] = this.#ready;
    const waitMs = first === undefined ? Infinity : this.#waitMs(first, this.#now());
    if (!this.#hasChanged && waitMs > 0) {
      await new Promise<void>((resolve) => {
        const timer = waitMs === Infinity ? undefined : setTimeout(resolve, waitMs);
        this.#wake = (): void => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    this.#hasChanged = false;
  }

  /** Makes `changed` resolve. */
  notify(): void {
    this.#hasChanged = true;
    this.#wake();
  }

  /** Drops all lines. */
  close(): void {
    this.#isClosed = true;
    for (const log of this.#ready.splice(0)) log.discard();
    this.notify();
  }

  #put(log: TaskLog<T>, lines: readonly LogLine[]): Promise<void> {
    const isTaken = log.put(lines, this.#now());
    this.#empty.delete(log);
    this.#insert(log);
    this.notify();
    return isTaken;
  }

  #insert(log: TaskLog<T>): void {
    let low = 0;
    let high = this.#ready.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(log, this.#ready[middle] ?? log)) high = middle;
      else low = middle + 1;
    }
    this.#ready.splice(low, 0, log);
  }

  /** How long the first line has to wait for earlier ones of other tasks. */
  #waitMs(first: TaskLog<T>, nowMs: number): number {
    const { isFollowing } = this.#options;
    const progress = { nowMs, isFollowing, lastReportAtMs: this.#lastReportAtMs };
    if (this.#linesToSkip === undefined) {
      const missing = this.#backlogs.filter((log) => !log.hasReported);
      const waits = missing.map((log) => log.holdsBackForMs(first.arrivedAtMs, progress));
      const longest = Math.max(0, ...waits);
      if (longest > 0) return longest;
      this.#linesToSkip = this.#countSurplus();
    }
    let waitMs = 0;
    for (const log of this.#empty) {
      waitMs = Math.max(waitMs, log.holdsBackForMs(first.arrivedAtMs, progress));
    }
    return waitMs;
  }

  /**
   * Counts the backlog lines to skip. If the port `logs` reports no line count, nothing is skipped,
   * and `tail` applies to each task separately. A task that has sent nothing counts as empty.
   */
  #countSurplus(): number {
    const { tail = Infinity } = this.#options;
    const counts = this.#backlogs.map(
      (log) => log.backlog ?? (log.next === undefined ? 0 : undefined),
    );
    this.#backlogs = [];
    if (counts.includes(undefined)) return 0;
    return Math.max(0, counts.reduce<number>((sum, count = 0) => sum + count, 0) - tail);
  }
}

/**
 * Compares the next lines. Equal times are ordered by task, so that every request returns the same
 * order.
 */
function isBefore<T extends Pick<Task, "id">>(one: TaskLog<T>, other: TaskLog<T>): boolean {
  const differenceMs = (one.next?.timestampMs ?? 0) - (other.next?.timestampMs ?? 0);
  return differenceMs === 0 ? one.task.id < other.task.id : differenceMs < 0;
}

function isList(item: LogLine | readonly LogLine[]): item is readonly LogLine[] {
  return Array.isArray(item);
}
