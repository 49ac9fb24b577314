import { hasEnded } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import type { Logger } from "../logger.ts";
import type { LeaderPort, ReportedStatus } from "./leader-port.ts";
import {
  BUSY_BATCH_REPORTS_MIN,
  STATUS_BATCH_DELAY_MS,
  STATUS_BATCH_DELAY_MS_MAX,
  STATUS_BATCH_DELAY_MS_PER_ITEM,
  STATUS_BATCH_ITEMS_MAX,
  STATUS_ITEMS_PENDING_MAX,
} from "./limits.ts";
import { ReportRetrier } from "./report-retrier.ts";

/** A session's report that the leader has not stored yet. */
export interface PendingReport {
  readonly statuses: readonly ReportedStatus[];
  /**
   * Called when these statuses and all earlier ones are stored in the replicated state. `isBusy`:
   * many agents report.
   */
  readonly written: (isBusy: boolean) => void;
  /**
   * Whether its session was lost. Its agent then reports again, and may have restarted a failed
   * task meanwhile.
   */
  readonly isOutdated: () => boolean;
}

type Part = Pick<PendingReport, "statuses" | "isOutdated">;

interface Batch {
  readonly parts: readonly Part[];
  /** Number of statuses. */
  readonly size: number;
  readonly finished: readonly PendingReport[];
}

/**
 * Combines the statuses of all sessions into batches. Sends one batch at a time, in order of
 * arrival.
 */
export class StatusBatcher {
  readonly #leader: Pick<LeaderPort, "reportStatuses">;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #retries: ReportRetrier;
  #queue: PendingReport[] = [];
  /** Number of statuses of the first queued report that were already put into a batch. */
  #taken = 0;
  #pendingItems = 0;
  #sending = false;
  #sentMs = -Infinity;
  /** Statuses in the last batch. */
  #sentItems = 0;
  /** Whether a terminal task status is queued. */
  #isUrgent = false;
  #stopped = false;
  #timer: { readonly dueMs: number; readonly cancel: () => void } | undefined;
  readonly #waitingForCapacity: (() => void)[] = [];

  constructor(leader: Pick<LeaderPort, "reportStatuses">, clock: Clock, logger: Logger) {
    this.#leader = leader;
    this.#clock = clock;
    this.#retries = new ReportRetrier(clock);
    this.#logger = logger;
  }

  /**
   * Queues a report, and resolves when the queue has capacity for the next one. Await it before
   * reading more (back-pressure).
   */
  add(report: PendingReport): Promise<void> {
    if (this.#stopped) return Promise.resolve();
    this.#queue.push(report);
    this.#pendingItems += report.statuses.length;
    this.#isUrgent ||= report.statuses.some(hasEnded);
    this.#schedule();
    if (this.#pendingItems < STATUS_ITEMS_PENDING_MAX) return Promise.resolve();
    return new Promise((resolve) => this.#waitingForCapacity.push(resolve));
  }

  /** Drops waiting reports. Agents send them again, since they were not acknowledged. */
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#queue = [];
    this.#retries.stop();
    for (const resolve of this.#waitingForCapacity.splice(0)) resolve();
  }

  /**
   * Schedules the next batch. After an idle period it is sent immediately, so that other nodes
   * quickly see that a task has ended.
   */
  #schedule(): void {
    if (this.#sending || this.#queue.length === 0) return;
    if (this.#pendingItems >= STATUS_BATCH_ITEMS_MAX || this.#taken > 0) {
      void this.#send();
      return;
    }
    const busyMs = this.#isUrgent ? 0 : this.#sentItems * STATUS_BATCH_DELAY_MS_PER_ITEM;
    const spacingMs = Math.max(STATUS_BATCH_DELAY_MS, Math.min(busyMs, STATUS_BATCH_DELAY_MS_MAX));
    const nowMs = this.#clock.now();
    // The clock may have been set back.
    const dueMs = Math.max(nowMs, Math.min(this.#sentMs, nowMs) + spacingMs);
    if (this.#timer !== undefined && this.#timer.dueMs <= dueMs) return;
    this.#timer?.cancel();
    this.#timer = { dueMs, cancel: this.#clock.setTimer(dueMs - nowMs, () => void this.#send()) };
  }

  async #send(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#sending = true;
    const { parts, size, finished } = this.#take();
    this.#isUrgent &&= this.#queue.length > 0;
    this.#sentMs = this.#clock.now();
    this.#sentItems = size;
    if (await this.#deliver(parts)) {
      for (const { written } of finished) written(finished.length >= BUSY_BATCH_REPORTS_MIN);
    }
    this.#pendingItems -= size;
    if (this.#pendingItems < STATUS_ITEMS_PENDING_MAX) {
      for (const resolve of this.#waitingForCapacity.splice(0)) resolve();
    }
    this.#sending = false;
    this.#schedule();
  }

  #take(): Batch {
    const parts: Part[] = [];
    let size = 0;
    let finished = 0;
    for (const report of this.#queue) {
      const capacity = STATUS_BATCH_ITEMS_MAX - size;
      const statuses = report.statuses.slice(this.#taken, this.#taken + capacity);
      parts.push({ statuses, isOutdated: report.isOutdated });
      size += statuses.length;
      this.#taken += statuses.length;
      if (this.#taken < report.statuses.length) break;
      this.#taken = 0;
      finished += 1;
    }
    return { parts, size, finished: this.#queue.splice(0, finished) };
  }

  /**
   * Sends a batch to the leader. Returns false if the leader rejects it permanently, or if the
   * dispatcher stops.
   */
  async #deliver(parts: readonly Part[]): Promise<boolean> {
    const send = async (): Promise<void> => {
      const statuses = parts.flatMap((part) => (part.isOutdated() ? [] : part.statuses));
      if (statuses.length > 0) await this.#leader.reportStatuses({ statuses });
    };
    try {
      // Reports are idempotent, so everything is retried except a refusal of the content.
      return await this.#retries.untilSent(send, ["invalid-argument", "unimplemented"]);
    } catch (error) {
      this.#logger.warn({ error }, "the leader refused a batch of statuses");
      return false;
    }
  }
}
