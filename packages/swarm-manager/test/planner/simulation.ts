import { replicaKey, taskStateRank } from "@waggle/swarm-state/internal";
import type { Task, TaskState } from "@waggle/swarm-state";
import { PlannerQueue } from "../../src/loop/planner-queue.ts";
import { createOrchestrator } from "../../src/planner/orchestrator/orchestrator.ts";
import type { Planner } from "../../src/planner/planner.ts";
import { createReaper } from "../../src/planner/reaper.ts";
import { createScheduler } from "../../src/planner/scheduler/scheduler.ts";
import { isLive, isUnassigned } from "../../src/planner/task-predicates.ts";
import { createUpdater } from "../../src/planner/updater/updater.ts";
import { createIds, createRandom } from "./fixtures.ts";
import type { FakeState } from "./fixtures.ts";

const agentSteps: readonly TaskState[] = [
  "assigned",
  "accepted",
  "preparing",
  "ready",
  "starting",
  "running",
];

/** A whole swarm in one thread: planners as a leader runs them, and agents that move tasks on. */
export class Simulation {
  readonly state: FakeState;
  readonly random: () => number;
  #queues: readonly PlannerQueue[] = [];
  /** Planners that read the whole state each time, to check the others. */
  #twins: ReadonlyMap<string, Planner> = new Map();
  readonly #newId = createIds();
  /** Chance that a running task fails in one step. */
  failureChance = 0;
  /** Tasks of these spec versions fail as soon as they start. */
  readonly brokenVersions = new Set<number>();
  /** Tasks on these nodes fail as soon as they start. */
  readonly brokenNodes = new Set<string>();
  /** Called after each step. */
  onStep: () => void = () => undefined;

  constructor(seed: number, state: FakeState) {
    this.state = state;
    this.random = createRandom(seed);
    this.electLeader();
    state.onChange = (change) => {
      const event = { index: state.index, changes: [change], restored: false };
      for (const queue of this.#queues) queue.add(event);
    };
  }

  /** A new leader knows nothing but the state. */
  electLeader(): void {
    const options = { newId: this.#newId };
    const create = () => [
      createOrchestrator(options),
      createUpdater(options),
      createScheduler(),
      createReaper(),
    ];
    this.#queues = create().map((planner) => new PlannerQueue(planner));
    this.#twins = new Map(create().map((planner) => [planner.name, planner]));
  }

  /**
   * Everything that planners want at this moment, until they want no more; asked about changed
   * objects only, as the loop does. `state.run` checks that a look at the whole state would not
   * have found more.
   */
  plan(): number {
    const { state } = this;
    let changes = 0;
    for (let round = 0; this.#dueAtMs() <= state.nowMs; round++) {
      if (round > 20) throw new RangeError("the planners do not come to rest");
      for (const queue of this.#queues) {
        if (queue.dueAtMs() > state.nowMs) continue;
        const changed = queue.take(state.nowMs, state);
        const plan = state.run(queue.planner, changed, this.#twins.get(queue.planner.name));
        queue.planned(plan, changed);
        changes += plan.changes.length;
      }
    }
    return changes;
  }

  #dueAtMs(): number {
    return Math.min(...this.#queues.map((queue) => queue.dueAtMs()));
  }

  /**
   * One step of time: some agents get on with some tasks, then the planners. Returns whether
   * anything happened.
   */
  step(): boolean {
    let moved = 0;
    for (const task of this.state.list("task")) moved += this.#moveTask(task) ? 1 : 0;
    const planned = this.plan();
    this.onStep();
    if (moved + planned === 0) {
      if (this.#dueAtMs() === Infinity) return false;
      this.state.nowMs = Math.max(this.#dueAtMs(), this.state.nowMs + 1);
      return true;
    }
    this.state.nowMs += 100;
    return true;
  }

  untilQuiet(stepsMax = 5_000): void {
    for (let step = 0; step < stepsMax; step++) if (!this.step()) return;
    throw new RangeError(`not quiet: ${this.state.summary().join("; ")}`);
  }

  #moveTask(task: Task): boolean {
    const node = this.state.get("node", task.nodeId);
    // Agents get a task only when it is assigned. Tasks of global services have a node before.
    if (node?.status.state !== "ready" || isUnassigned(task)) return false;
    const rank = taskStateRank(task.status.state);
    if (rank > taskStateRank("running")) return false;
    if (task.desiredState === "shutdown" || task.desiredState === "remove") {
      if (this.random() < 0.5) this.state.setState(task.id, "shutdown");
      return true;
    }
    if (this.random() < this.failureChance) {
      this.state.setState(task.id, rank < taskStateRank("starting") ? "rejected" : "failed");
      return true;
    }
    const isBroken = this.brokenVersions.has(task.specVersion) || this.brokenNodes.has(task.nodeId);
    if (isBroken && task.status.state === "starting") {
      this.state.setState(task.id, "failed");
      return true;
    }
    if (task.jobIteration !== undefined && task.status.state === "running") {
      if (this.random() < 0.5) this.state.setState(task.id, "complete");
      return true;
    }
    const next = agentSteps[agentSteps.indexOf(task.status.state) + 1];
    if (next === undefined || (next === "starting" && task.desiredState === "ready")) return false;
    if (this.random() < 0.7) this.state.setState(task.id, next);
    return true;
  }

  /** Tasks meant to run, by replica. */
  liveByReplica(serviceId: string): Map<string, Task[]> {
    const live = new Map<string, Task[]>();
    for (const task of this.state.tasksOfService(serviceId)) {
      if (isLive(task)) live.set(replicaKey(task), [...(live.get(replicaKey(task)) ?? []), task]);
    }
    return live;
  }

  runningReplicas(serviceId: string): number {
    return [...this.liveByReplica(serviceId).values()].filter((tasks) =>
      tasks.some((task) => task.status.state === "running"),
    ).length;
  }
}
