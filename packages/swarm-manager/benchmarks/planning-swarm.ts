import { createPlannerLoop, createPlanners } from "@waggle/swarm-manager";
import type { Clock, Planner, PlannerLoop } from "@waggle/swarm-manager";
import { createSwarmStore } from "@waggle/swarm-state";
import type { Node, Service, SwarmStore, Task, TaskState } from "@waggle/swarm-state";
import { makeNode, makeService, taskSpec } from "../test/planner/fixtures.ts";
import { processorMs } from "./processor-time.ts";

const STATUSES_PER_TRANSACTION = 500;

export const clock: Clock = {
  now: () => Date.now(),
  setTimer: (delayMs, call) => {
    const timer = setTimeout(call, delayMs);
    return () => clearTimeout(timer);
  },
  soon: (call) => void setImmediate(call),
};

let ids = 0;
export const newId = (): string => (++ids).toString(36).padStart(25, "0");

const nextState: Partial<Record<TaskState, TaskState>> = {
  assigned: "preparing",
  preparing: "ready",
  ready: "starting",
  starting: "running",
};

/** CPU time of planners in milliseconds. */
export interface PlanningTime {
  readonly sum: number;
  /** The longest call. It blocks the event loop. */
  readonly longest: number;
}

/**
 * The planners of a leader with a store of their own. Agents are simulated: their tasks start
 * immediately.
 */
export class PlanningSwarm {
  readonly store: SwarmStore;
  readonly #loop: PlannerLoop;
  #calls: number[] = [];

  constructor() {
    let index = 0;
    // Like a real log, it returns to the event loop before it applies an entry.
    const propose = (data: Uint8Array): Promise<number> =>
      new Promise((resolve) => {
        setImmediate(() => {
          index += 1;
          this.store.apply(index, data);
          resolve(index);
        });
      });
    this.store = createSwarmStore({ proposer: { propose }, now: () => clock.now() });
    this.store.startLeading();
    const planners = createPlanners({ newId }).map((planner) => this.#timed(planner));
    const warn = (facts: object): void => console.warn(facts);
    this.#loop = createPlannerLoop({ store: this.store, planners, clock, logger: { warn } });
  }

  start(): void {
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  async addNodes(count: number): Promise<void> {
    await this.store.update((tx) => {
      for (let at = 0; at < count; at++) tx.create<Node>(makeNode(newId()));
    });
  }

  /** Creates services. Resolves with their ids when all of their tasks have a node. */
  async createServices(count: number, replicas: number): Promise<readonly string[]> {
    const ids = Array.from({ length: count }, newId);
    const assigned = this.#untilTasks("assigned", count * replicas);
    for (const id of ids) {
      await this.store.update((tx) => tx.create<Service>(makeService(id, replicas)));
    }
    await assigned;
    return ids;
  }

  /** Creates a service that fits on no node. Resolves when all of its tasks are pending. */
  async createPending(replicas: number): Promise<Service> {
    const task = { ...taskSpec, reservations: { nanoCpus: 0, memoryBytes: 2 ** 50 } };
    const service = makeService(newId(), replicas, { task });
    const pending = this.#untilTasks("pending", replicas);
    await this.store.update((tx) => tx.create<Service>(service));
    await pending;
    return service;
  }

  /** Agents report that all assigned tasks run. */
  async startTasks(): Promise<void> {
    const assigned = [...this.store.view().list("task")].filter(
      ({ status }) => status.state === "assigned",
    );
    for (let at = 0; at < assigned.length; at += STATUSES_PER_TRANSACTION) {
      const part = assigned.slice(at, at + STATUSES_PER_TRANSACTION);
      await this.store.update((tx) => {
        for (const { id } of part) tx.update(withState(tx.get("task", id)!, "running"));
      });
      // Reports of different agents are different events.
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /** From now on, agents start and stop tasks immediately. Returns a function that ends this. */
  followAssignments(): () => void {
    return this.store.subscribe(({ changes }) => {
      for (const { object } of changes) {
        if (object.kind !== "task" || reportedNext(object) === undefined) continue;
        setImmediate(() => {
          void this.store.update((tx) => {
            const task = tx.get("task", object.id);
            const state = task === undefined ? undefined : reportedNext(task);
            if (task !== undefined && state !== undefined) tx.update(withState(task, state));
          });
        });
      }
    });
  }

  /** Makes a change, and resolves when `count` further tasks run. */
  async changeAndRun(count: number, change: () => Promise<unknown>): Promise<void> {
    const running = this.#untilTasks("running", count);
    await change();
    await running;
  }

  /** Resolves when no planner was called for a while. */
  async quiet(): Promise<void> {
    for (let seen = -1; seen !== this.#calls.length;) {
      seen = this.#calls.length;
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }

  /** Returns the time of the planners since the last call. */
  readTime(): PlanningTime {
    const calls = this.#calls;
    this.#calls = [];
    return { sum: calls.reduce((sum, call) => sum + call, 0), longest: Math.max(0, ...calls) };
  }

  #timed(planner: Planner): Planner {
    const timed = <T>(call: () => T): T => {
      const startedAt = processorMs();
      const result = call();
      this.#calls.push(processorMs() - startedAt);
      return result;
    };
    return {
      ...planner,
      plan: (...request) => timed(() => planner.plan(...request)),
      ...(planner.amend && { amend: (...request) => timed(() => planner.amend!(...request)) }),
    };
  }

  async #untilTasks(state: TaskState, count: number): Promise<void> {
    const reached = new Set<string>();
    return new Promise((resolve) => {
      const unsubscribe = this.store.subscribe(({ changes }) => {
        for (const { object: task } of changes) {
          if (
            task.kind === "task" &&
            task.status.state === state &&
            task.desiredState === "running"
          ) {
            reached.add(task.id);
          }
        }
        if (reached.size < count) return;
        unsubscribe();
        resolve();
      });
    });
  }
}

function reportedNext({ desiredState, status: { state } }: Task): TaskState | undefined {
  const isStopped = desiredState === "shutdown" || desiredState === "remove";
  return isStopped && state === "running" ? "shutdown" : nextState[state];
}

function withState(task: Task, state: TaskState): Task {
  const container = { containerId: "", pid: 1, exitCode: undefined };
  return { ...task, status: { ...task.status, state, container } };
}
