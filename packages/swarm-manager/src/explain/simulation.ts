import type { Task, Transaction } from "@waggle/swarm-state";
import { chunksOf } from "../internal/chunks.ts";
import { CHANGES_PER_TRANSACTION_MAX } from "../loop/limits.ts";
import { writePlan } from "../loop/plan-writer.ts";
import { PlannerQueue } from "../loop/planner-queue.ts";
import { createOrchestrator } from "../planner/orchestrator/orchestrator.ts";
import { createScheduler } from "../planner/scheduler/scheduler.ts";
import { mayStillRun } from "../planner/task-predicates.ts";
import { createUpdater } from "../planner/updater/updater.ts";
import type { ForkWork } from "./fork.ts";
import { SIMULATED_TASKS_MAX } from "./limits.ts";

/** Options of a `Simulation`, which advances `time`. */
export interface SimulationOptions extends Pick<ForkWork, "fork" | "time" | "pause" | "isLate"> {
  readonly newId: () => string;
}

/**
 * Runs the planners of the leader on a fork of the state, in virtual time. Tasks start and stop
 * instantly and never fail. The orchestrator and the updater see only what changes in the fork, so
 * other work of the swarm is left out. No task is deleted.
 */
export class Simulation {
  readonly #before = new Map<string, Task | undefined>();
  readonly #options: SimulationOptions;
  readonly #scheduler = new PlannerQueue(createScheduler());
  #queues: readonly PlannerQueue[] = [this.#scheduler];
  /** Ids of tasks that an agent may have to start or stop. */
  readonly #forAgents = new Set<string>();

  constructor(options: SimulationOptions) {
    this.#options = options;
    options.fork.subscribe((event) => {
      for (const queue of this.#queues) queue.add(event);
      for (const { object } of event.changes) {
        if (object.kind === "task") this.#forAgents.add(object.id);
      }
    });
  }

  /** The tasks that planners have changed, as they were before. `undefined` for new tasks. */
  get before(): ReadonlyMap<string, Task | undefined> {
    return this.#before;
  }

  /**
   * Lets the scheduler read the load of the nodes and place waiting tasks. Call it before the
   * change is written.
   */
  async prepare(): Promise<void> {
    await this.run();
    this.#before.clear();
    const { newId } = this.#options;
    const others = [createOrchestrator({ newId }), createUpdater({ newId })];
    this.#queues = [
      ...others.map((planner) => new PlannerQueue(planner, { startsEmpty: true })),
      this.#scheduler,
    ];
  }

  /**
   * Makes the agents continue with a task that was starting or stopping at the time of the fork.
   */
  include(task: Task): void {
    this.#forAgents.add(task.id);
  }

  /** Runs until nothing is left to do. Returns false if it reached a limit before. */
  async run(): Promise<boolean> {
    const { time, isLate } = this.#options;
    while (!isLate() && this.#before.size <= SIMULATED_TASKS_MAX) {
      for (const queue of this.#queues) if (queue.dueAtMs() <= time.nowMs) await this.#plan(queue);
      await this.#runAgents();
      const dueAtMs = Math.min(...this.#queues.map((queue) => queue.dueAtMs()));
      if (dueAtMs === Infinity) return true;
      // Time must pass, since the order of a replica's tasks follows from their times.
      time.nowMs = Math.max(time.nowMs + 1, dueAtMs);
    }
    return false;
  }

  async #plan(queue: PlannerQueue): Promise<void> {
    const { fork, time, pause } = this.#options;
    await pause();
    const view = fork.view();
    const changed = queue.take(time.nowMs, view);
    const plan = queue.planner.plan(view, time.nowMs, changed);
    queue.planned(plan, changed);
    for (const { object } of plan.changes) {
      if (object.kind === "task" && !this.#before.has(object.id)) {
        this.#before.set(object.id, view.get("task", object.id));
      }
    }
    const dropped = await writePlan({ update: (write) => this.#update(write) }, plan.changes);
    queue.recheckAt(time.nowMs, dropped);
  }

  async #runAgents(): Promise<void> {
    for (const ids of chunksOf([...this.#forAgents], CHANGES_PER_TRANSACTION_MAX)) {
      await this.#update((tx) => ids.forEach((id) => simulateAgent(tx, id)));
    }
    this.#forAgents.clear();
  }

  async #update<T>(write: (tx: Transaction) => T): Promise<T> {
    await this.#options.pause();
    return this.#options.fork.update(write);
  }
}

/** Brings a task to its desired state, as its agent would. */
function simulateAgent(tx: Transaction, id: string): void {
  const task = tx.get("task", id);
  if (task === undefined || !mayStillRun(tx, task)) return;
  const state = task.desiredState === "remove" ? "shutdown" : task.desiredState;
  if (task.status.state === state) return;
  const { nowMs } = tx;
  tx.update({
    ...task,
    status: { ...task.status, state, timestampMs: nowMs, appliedAtMs: nowMs },
    runningSinceMs: state === "running" ? nowMs : task.runningSinceMs,
  });
}
