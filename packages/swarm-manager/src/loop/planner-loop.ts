import type { ChangeEvent, SwarmStore } from "@waggle/swarm-state";
import { type Clock, yieldToEventLoop } from "../clock.ts";
import { type Logger, silentLogger } from "../logger.ts";
import type { Plan, Planner, Reason } from "../planner/planner.ts";
import { PLANNING_SLICE_MS, TIMER_MS_MAX } from "./limits.ts";
import { writePlan } from "./plan-writer.ts";
import { PlannerQueue } from "./planner-queue.ts";
import { ReasonLog } from "./reason-log.ts";

/** Minimum time between the starts of two runs. Under load, one run then handles many changes. */
const RUN_SPACING_MS = 10;
/**
 * Delay before a planner checks an object again whose planned change was dropped, because the
 * object had changed.
 */
const CONFLICT_RETRY_MS = 100;

/** The parts of a store that the planner loop uses. */
export type PlannerStore = Pick<SwarmStore, "view" | "update" | "subscribe">;

/** One run of a planner. */
export interface PlannerRun {
  readonly planner: string;
  /** Time for the plan, without writing it. */
  readonly durationMs: number;
  /** Number of planned changes. */
  readonly changes: number;
  /** Whether the planner threw, or the store refused its changes. */
  readonly hasFailed: boolean;
}

/** Options of {@link createPlannerLoop}. */
export interface PlannerLoopOptions {
  readonly store: PlannerStore;
  /** Called in this order. Each planner sees the changes of those before it. */
  readonly planners: readonly Planner[];
  readonly clock: Clock;
  /** Default: no logging. */
  readonly logger?: Logger;
  /** Called after each run of a planner, for metrics. Must not throw. Default: nothing. */
  readonly onRun?: ((run: PlannerRun) => void) | undefined;
}

/**
 * Runs planners on the leader. Waits until the state changes or a planner's time has come, calls
 * the planners whose objects changed, writes their plans, and waits until these are applied. It
 * never polls.
 *
 * If a planner throws, or the store refuses its changes, it runs again after a delay that grows
 * from 0.1 to 10 seconds. Other planners continue. If an object changed while a change to it was
 * planned, the change is dropped and planned again.
 */
export interface PlannerLoop {
  /**
   * Call it when this manager becomes the leader. Each planner first reads the whole state. Does
   * nothing if it runs already.
   */
  start(): void;
  /** Stops planning. Resolves when writes in flight have ended. The loop can be started again. */
  stop(): Promise<void>;
  /**
   * Why planners on this manager changed an object, or could not: at most eight reasons, newest
   * last.
   */
  explain(objectId: string): readonly Reason[];
}

/** Creates a loop that does nothing until `start`. */
export function createPlannerLoop(options: PlannerLoopOptions): PlannerLoop {
  return new Loop(options);
}

class Loop implements PlannerLoop {
  readonly #options: PlannerLoopOptions;
  readonly #reasons = new ReasonLog();
  #queues: readonly PlannerQueue[] = [];
  #unsubscribe: (() => void) | undefined;
  #cancelTimer: (() => void) | undefined;
  #timerAtMs = Infinity;
  #timerDelayMs = 0;
  #running: Promise<void> | undefined;
  #runStartedAtMs = -Infinity;
  /** When the run started, or continued after its last pause. */
  #sliceStartedAtMs = 0;

  constructor(options: PlannerLoopOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#unsubscribe !== undefined) return;
    this.#queues = this.#options.planners.map((planner) => new PlannerQueue(planner));
    this.#unsubscribe = this.#options.store.subscribe((event) => this.#onEvent(event));
    this.#schedule();
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#queues = [];
    this.#disarm();
    await this.#running;
  }

  explain(objectId: string): readonly Reason[] {
    return this.#reasons.of(objectId);
  }

  #onEvent(event: ChangeEvent): void {
    for (const { type, object } of event.changes) {
      if (type === "delete") this.#reasons.forget(object.id);
    }
    for (const queue of this.#queues) queue.add(event);
    this.#schedule();
  }

  /**
   * Sets the timer for the next due planner. During a run does nothing, since the run calls this at
   * its end.
   */
  #schedule(): void {
    if (this.#running !== undefined) return;
    const dueAtMs = Math.min(...this.#queues.map((queue) => queue.dueAtMs()));
    if (dueAtMs === Infinity) return;
    const { clock } = this.#options;
    const nowMs = clock.now();
    // If the system clock was set back, wait for at most one interval.
    const spacedAtMs = Math.min(this.#runStartedAtMs, nowMs) + RUN_SPACING_MS;
    const atMs = Math.max(dueAtMs, spacedAtMs, nowMs);
    // After a suspend or a jump of the clock, a timer may be far from firing although its time has
    // passed.
    const isBehind = this.#timerAtMs < nowMs && this.#timerDelayMs > RUN_SPACING_MS;
    if (atMs >= this.#timerAtMs && !isBehind) return;
    this.#disarm();
    this.#timerAtMs = atMs;
    this.#timerDelayMs = Math.min(atMs - nowMs, TIMER_MS_MAX);
    this.#cancelTimer = clock.setTimer(this.#timerDelayMs, () => this.#onTimer());
  }

  #disarm(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#timerAtMs = Infinity;
  }

  #onTimer(): void {
    this.#disarm();
    // A run from before `stop` and `start` may still wait for its writes. It schedules the next run
    // when it ends.
    if (this.#running !== undefined) return;
    this.#runStartedAtMs = this.#options.clock.now();
    this.#sliceStartedAtMs = this.#runStartedAtMs;
    this.#running = this.#run(this.#queues).finally(() => {
      this.#running = undefined;
      this.#schedule();
    });
  }

  async #run(queues: readonly PlannerQueue[]): Promise<void> {
    for (const queue of queues) {
      if (this.#isSliceOver()) await this.#pause();
      if (this.#queues !== queues) return;
      const nowMs = this.#options.clock.now();
      if (queue.dueAtMs() > nowMs) continue;
      const run = { planner: queue.planner.name, durationMs: 0, changes: 0, hasFailed: false };
      try {
        await this.#runPlanner(queue, nowMs, run);
        queue.succeeded();
      } catch (error) {
        if (this.#queues !== queues) return;
        queue.failed(this.#options.clock.now());
        const { name } = queue.planner;
        const { logger = silentLogger } = this.#options;
        logger.warn({ planner: name, error }, "planner failed; trying again");
        run.hasFailed = true;
      }
      this.#options.onRun?.(run);
    }
  }

  /**
   * Whether the time slice is used up. Waiting for a write counts too, because the run continues in
   * the event-loop iteration that applied it.
   */
  #isSliceOver(): boolean {
    return this.#options.clock.now() - this.#sliceStartedAtMs >= PLANNING_SLICE_MS;
  }

  async #pause(): Promise<void> {
    await yieldToEventLoop(this.#options.clock);
    this.#sliceStartedAtMs = this.#options.clock.now();
  }

  async #runPlanner(
    queue: PlannerQueue,
    nowMs: number,
    run: { durationMs: number; changes: number },
  ): Promise<void> {
    const { store, clock } = this.#options;
    const view = store.view();
    const changed = queue.take(nowMs, view);
    const plan = queue.planner.plan(view, nowMs, changed);
    run.durationMs = clock.now() - nowMs;
    run.changes = plan.changes.length;
    queue.planned(plan, changed);
    for (const reason of plan.reasons) this.#reasons.add(reason);
    if (plan.changes.length === 0) return;
    if (this.#isSliceOver()) await this.#pause();
    let { changes } = plan;
    for (const other of this.#queues.includes(queue) ? this.#queues : []) {
      if (other !== queue) changes = this.#amend(other, changes);
    }
    if (changes !== plan.changes && this.#isSliceOver()) await this.#pause();
    if (!this.#queues.includes(queue)) return;
    const dropped = await writePlan(store, changes);
    // Usually the conflicting change arrives as an event. This is for the case that it is never
    // committed.
    queue.recheckAt(nowMs + CONFLICT_RETRY_MS, dropped);
  }

  /** An amendment counts as a run of the planner that makes it. */
  #amend(queue: PlannerQueue, given: Plan["changes"]): Plan["changes"] {
    const { store, clock, onRun } = this.#options;
    const startMs = clock.now();
    const amended = queue.amend(store.view(), startMs, given);
    if (amended === given) return given;
    const [durationMs, unchanged] = [clock.now() - startMs, new Set(given)];
    const changes = amended.filter((change) => !unchanged.has(change)).length;
    onRun?.({ planner: queue.planner.name, durationMs, changes, hasFailed: false });
    return amended;
  }
}
