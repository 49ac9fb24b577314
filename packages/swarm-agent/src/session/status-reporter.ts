import { hasEnded, type StatusReport, type TaskStatus } from "@waggle/swarm-state";
import { assert, taskStateRank } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";
import { REPORTS_IN_FLIGHT_MAX, STATUSES_PER_REPORT_MAX } from "../limits.ts";

/**
 * Time for a manager to acknowledge a report, which normally takes milliseconds. After it the
 * session is closed.
 */
const STATUS_ACKNOWLEDGE_TIMEOUT_MS = 30_000;

/**
 * Time for which statuses are collected into one report. The end of a task is reported immediately,
 * because other nodes still send connections to it.
 */
const STATUS_BATCH_DELAY_MS = 50;

/**
 * Delay of the states before `starting`. Managers decide nothing by them, and each report is a
 * write on all managers. A task that is prepared within this time needs no such report.
 */
const PREPARATION_DELAY_MS = 500;

/** The parts of an open session that the reporter uses. */
export interface ReportSink {
  readonly send: (report: StatusReport) => void;
  /** Called if a report was not acknowledged in time. The session should then be closed. */
  readonly stalled: () => void;
}

/**
 * Keeps the latest status of each task until a manager has acknowledged it. Collects statuses for a
 * short time and sends them as numbered reports. Statuses that a session did not acknowledge are
 * sent again in the next session.
 */
export class StatusReporter {
  readonly #clock: AgentClock;
  /** The latest unacknowledged status of each task. */
  readonly #pending = new Map<string, TaskStatus>();
  /** Ids of tasks whose status was not sent in this session yet. */
  readonly #unsent = new Set<string>();
  #inFlight: { sequence: number; sent: ReadonlyMap<string, TaskStatus> }[] = [];
  #sequence = 0;
  #isPaused = false;
  #sink: ReportSink | undefined;
  #cancelTimer: (() => void) | undefined;
  #dueMs = 0;
  #cancelDeadline: (() => void) | undefined;

  constructor(clock: AgentClock) {
    this.#clock = clock;
  }

  /** Reports a new status of a task. */
  report(taskId: string, status: TaskStatus): void {
    this.#pending.set(taskId, status);
    this.#unsent.add(taskId);
    this.#schedule(delayOf(status));
  }

  /** Drops the status of a removed task. */
  forget(taskId: string): void {
    this.#pending.delete(taskId);
    this.#unsent.delete(taskId);
  }

  /** Starts with a new session: sends all unacknowledged statuses, numbered from 1. */
  attach(sink: ReportSink): void {
    this.detach();
    this.#sink = sink;
    this.#unsent.clear();
    for (const taskId of this.#pending.keys()) this.#unsent.add(taskId);
    this.flush();
  }

  detach(): void {
    this.#sink = undefined;
    this.#inFlight = [];
    this.#sequence = 0;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#watchDeadline();
  }

  /** All reports up to `sequence` are stored in the replicated state. */
  acknowledged(sequence: number): void {
    const done = this.#inFlight.filter((report) => report.sequence <= sequence);
    if (done.length === 0) return;
    this.#inFlight = this.#inFlight.filter((report) => report.sequence > sequence);
    for (const { sent } of done) {
      for (const [taskId, status] of sent) {
        if (this.#pending.get(taskId) === status) this.forget(taskId);
      }
    }
    this.#watchDeadline();
    // Statuses that waited for an acknowledgement are sent immediately.
    if (this.#cancelTimer === undefined) this.flush();
  }

  /**
   * Suspends reports until `resume`. A manager without a quorum would commit a task's exit later,
   * when the task is already running again. Managers discard the reports of a lost session, so a
   * session with an unacknowledged exit is abandoned.
   */
  pause(): void {
    this.#isPaused = true;
    const statuses = this.#inFlight.flatMap(({ sent }) => [...sent.values()]);
    if (statuses.some((status) => hasEnded({ status }))) this.#sink?.stalled();
  }

  resume(): void {
    this.#isPaused = false;
    this.flush();
  }

  /** Sends waiting statuses immediately. */
  flush(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    while (this.#unsent.size > 0 && this.#inFlight.length < REPORTS_IN_FLIGHT_MAX) {
      if (this.#sink === undefined || this.#isPaused) return;
      this.#sendOne(this.#sink);
    }
  }

  /** Number of unacknowledged statuses. */
  pending(): number {
    return this.#pending.size;
  }

  #sendOne(sink: ReportSink): void {
    const sent = new Map<string, TaskStatus>();
    for (const taskId of this.#unsent) {
      if (sent.size === STATUSES_PER_REPORT_MAX) break;
      const status = this.#pending.get(taskId);
      assert(status !== undefined, "an unsent status is pending");
      sent.set(taskId, status);
      this.#unsent.delete(taskId);
    }
    this.#sequence += 1;
    const sequence = this.#sequence;
    this.#inFlight.push({ sequence, sent });
    if (this.#inFlight.length === 1) this.#watchDeadline();
    const statuses = [...sent].map(([taskId, status]) => ({ taskId, status }));
    sink.send({ type: "status", sequence, statuses });
  }

  #schedule(delayMs: number): void {
    if (this.#sink === undefined || this.#inFlight.length >= REPORTS_IN_FLIGHT_MAX) return;
    const dueMs = monotonicMs(this.#clock) + delayMs;
    if (this.#cancelTimer !== undefined && this.#dueMs <= dueMs) return;
    this.#cancelTimer?.();
    this.#dueMs = dueMs;
    this.#cancelTimer = this.#clock.setTimer(delayMs, () => this.flush());
  }

  // Restarts the acknowledgement timeout, or cancels it if no report is in flight.
  #watchDeadline(): void {
    this.#cancelDeadline?.();
    this.#cancelDeadline = undefined;
    if (this.#inFlight.length === 0) return;
    this.#cancelDeadline = this.#clock.setTimer(STATUS_ACKNOWLEDGE_TIMEOUT_MS, () => {
      this.#sink?.stalled();
    });
  }
}

function delayOf(status: TaskStatus): number {
  if (hasEnded({ status })) return 0;
  const isPreparing = taskStateRank(status.state) < taskStateRank("starting");
  return isPreparing ? PREPARATION_DELAY_MS : STATUS_BATCH_DELAY_MS;
}
