import { type ChangeEvent, openRunOf, type SwarmStore } from "@waggle/swarm-state";
import type { Clock } from "../../clock.ts";
import type { Logger } from "../../logger.ts";
import { isLive } from "../../planner/task-facts.ts";
import { advanceJob } from "./advance.ts";
import { CLOCK_CHECK_MS, JOBS_IN_FLIGHT_MAX, SCHEDULE_RETRY_MS } from "./limits.ts";
import { isScheduledJob, type ScheduledJob, timeLimitOf } from "../../rules/schedules/runs.ts";
import { needsTimes, type NextTime } from "../../rules/schedules/times.ts";

/** Options of {@link ScheduleReconciler}. */
export interface ScheduleReconcilerOptions {
  readonly store: SwarmStore;
  /** The clock of the state. It can stay ahead for years after one manager's clock was wrong, so schedules cannot follow it. */
  readonly clock: Clock;
  /** The clock that schedules follow. */
  readonly systemClock: Pick<Clock, "now">;
  readonly nextTime: NextTime | undefined;
  readonly logger: Logger;
}

/**
 * Starts and ends the runs of scheduled jobs. Runs only on the leader. It has one timer for all jobs. Between their times
 * it only compares numbers, and writes nothing.
 */
export class ScheduleReconciler {
  readonly #options: ScheduleReconcilerOptions;
  /** All scheduled jobs, by id. */
  readonly #jobs = new Map<string, ScheduledJob>();
  /** Ids of the jobs to advance, in this order. */
  readonly #due = new Set<string>();
  #unsubscribe: (() => void) | undefined;
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #isWriting = false;
  #checkAtMs = 0;

  constructor(options: ScheduleReconcilerOptions) {
    this.#options = options;
  }

  start(): void {
    this.#unsubscribe ??= this.#options.store.subscribe((event) => this.#changed(event));
    this.#readAll();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#jobs.clear();
    this.#due.clear();
  }

  #readAll(): void {
    const view = this.#options.store.view();
    this.#jobs.clear();
    for (const mode of ["replicated-job", "global-job"])
      for (const service of view.listBy("service", "mode", mode))
        if (isScheduledJob(service)) this.#jobs.set(service.id, service);
    this.#checkAtMs = 0;
    this.#wakeIn(0);
  }

  #changed({ changes, restored }: ChangeEvent): void {
    if (restored) this.#readAll();
    for (const { type, object } of changes) {
      if (object.kind === "service") {
        if (type !== "delete" && isScheduledJob(object)) this.#jobs.set(object.id, object);
        else this.#jobs.delete(object.id);
        this.#add(object.id);
      } else if (object.kind === "task" && !isLive(object)) this.#add(object.serviceId);
    }
  }

  #add(id: string): void {
    if (!this.#jobs.has(id)) return;
    this.#due.add(id);
    this.#wakeIn(0);
  }

  #wakeIn(delayMs: number): void {
    if (this.#unsubscribe === undefined || this.#isWriting || this.#jobs.size === 0) return;
    const { clock } = this.#options;
    const atMs = clock.now() + delayMs;
    if (this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    this.#timer = { atMs, cancel: clock.setTimer(delayMs, () => void this.#work()) };
  }

  async #work(): Promise<void> {
    this.#timer = undefined;
    this.#findDue();
    const ids = [...this.#due].slice(0, JOBS_IN_FLIGHT_MAX);
    this.#isWriting = true;
    const written = await Promise.all(ids.map((id) => this.#advance(id)));
    this.#isWriting = false;
    const waitMs = this.#findDue();
    this.#wakeIn(this.#due.size === 0 ? waitMs : written.includes(true) ? 0 : SCHEDULE_RETRY_MS);
  }

  /** Adds the jobs whose time has come. Returns how long the others can wait. */
  #findDue(): number {
    const nowMs = this.#options.clock.now();
    const systemMs = this.#options.systemClock.now();
    // Timers do not notice that the clock is set. And a global job can end by a change of a node, without one of a task.
    const isCheck = this.#checkAtMs <= nowMs;
    if (isCheck) this.#checkAtMs = nowMs + CLOCK_CHECK_MS;
    let waitMs = this.#checkAtMs - nowMs;
    for (const job of this.#jobs.values()) {
      const { next, problem } = job.schedule;
      const startInMs = needsTimes(job.schedule, systemMs) ? 0 : (next?.atMs ?? 0) - systemMs;
      const inMs = Math.min(problem === undefined ? startInMs : Infinity, timeLimitOf(job) - nowMs);
      if (inMs <= 0 || (isCheck && (problem ?? openRunOf(job)) !== undefined))
        this.#due.add(job.id);
      else waitMs = Math.min(waitMs, inMs);
    }
    return waitMs;
  }

  /** Returns whether it succeeded. If not, the job is tried again after the others. */
  async #advance(id: string): Promise<boolean> {
    const { store, systemClock, nextTime, logger } = this.#options;
    this.#due.delete(id);
    try {
      await store.update((tx) => {
        const job = tx.get("service", id);
        if (!isScheduledJob(job)) return;
        const advanced = advanceJob(
          tx,
          job,
          { nowMs: tx.nowMs, systemMs: systemClock.now() },
          nextTime,
        );
        if (advanced !== job) tx.update(advanced);
      });
      return true;
    } catch (error) {
      if (this.#unsubscribe === undefined) return false;
      logger.warn({ serviceId: id, error }, "could not write a scheduled job; trying again");
      this.#due.add(id);
      return false;
    }
  }
}
