import type {
  NetworkSpec,
  Node,
  ObjectDraft,
  SwarmStore,
  Task,
  TaskState,
} from "@waggle/swarm-state";
import {
  addressesOf,
  addressKey,
  holdsAddresses,
  taskStateRank,
} from "@waggle/swarm-state/internal";
import { createControlApi, type ControlApi, initialiseCluster } from "../../src/index.ts";
import { writePlan } from "../../src/loop/plan-writer.ts";
import { PlannerQueue } from "../../src/loop/planner-queue.ts";
import { createPlanners } from "../../src/planner/create-planners.ts";
import { isLive } from "../../src/planner/task-predicates.ts";
import { openStore } from "../support/open-store.ts";
import { createIds, description, idOf, node } from "../support/samples.ts";
import { createRandom } from "./fixtures.ts";

const agentSteps: readonly TaskState[] = ["assigned", "preparing", "starting", "running"];

/**
 * A leader with the real store and control API, and agents; everything random comes from the seed.
 */
export class AddressSwarm {
  readonly random: () => number;
  readonly store: SwarmStore;
  readonly api: ControlApi;
  nowMs = 1_000_000;
  readonly #newId = createIds();
  #queues: readonly PlannerQueue[] = [];

  constructor(seed: number) {
    this.random = createRandom(seed);
    this.store = openStore(() => this.nowMs);
    this.store.subscribe((event) => {
      for (const queue of this.#queues) queue.add(event);
    });
    this.api = createControlApi({
      store: this.store,
      barrier: () => Promise.resolve(),
      managers: () => new Map(),
      membership: { canRemoveManager: () => true },
      newId: this.#newId,
    });
    this.electLeader();
  }

  async initialise(...nodes: readonly ObjectDraft<Node>[]): Promise<void> {
    const first = {
      id: idOf("m1"),
      raftId: 1,
      address: "10.9.0.1:1",
      availability: "drain",
    } as const;
    await initialiseCluster(this.store, { node: first, newId: this.#newId });
    await this.store.update((tx) => {
      for (const draft of nodes) tx.create<Node>(draft);
    });
  }

  /** A new leader knows nothing but the state. */
  electLeader(): void {
    this.#queues = createPlanners({ newId: this.#newId }).map(
      (planner) => new PlannerQueue(planner),
    );
  }

  /**
   * Asks all planners that have something to do, until none has. With `crashChance`, the leader may
   * be lost in the middle of a plan: only its first changes are written, and another leader
   * continues.
   */
  async plan(crashChance = 0, rounds = 50): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      const queue = this.#queues.find((each) => each.dueAtMs() <= this.nowMs);
      if (queue === undefined) return;
      const view = this.store.view();
      const changed = queue.take(this.nowMs, view);
      const plan = queue.planner.plan(view, this.nowMs, changed);
      if (plan.changes.length > 0 && this.random() < crashChance) {
        const written = Math.floor(this.random() * (plan.changes.length + 1));
        const { group } = plan.changes[written] ?? {};
        const whole = plan.changes.slice(0, written).filter((change) => change.group !== group);
        await writePlan(this.store, whole);
        this.electLeader();
        continue;
      }
      queue.planned(plan, changed);
      queue.recheckAt(this.nowMs + 100, await writePlan(this.store, plan.changes));
    }
    throw new RangeError("the planners do not come to rest");
  }

  /** Lets agents get on with some of their tasks, and time pass. */
  async moveAgents(): Promise<boolean> {
    const moved = [...this.store.view().list("task")].flatMap((task) => {
      const state = this.#nextState(task);
      return state === undefined || this.random() < 0.3 ? [] : [{ task, state }];
    });
    this.nowMs += 1_000;
    const times = { timestampMs: this.nowMs, appliedAtMs: this.nowMs };
    await this.store.update((tx) => {
      for (const { task, state } of moved) {
        tx.update({ ...task, status: { ...task.status, ...times, state } });
      }
    });
    return moved.length > 0;
  }

  #nextState(task: Task): TaskState | undefined {
    const { state } = task.status;
    const isReachable = this.store.view().get("node", task.nodeId)?.status.state === "ready";
    if (!isReachable || taskStateRank(state) < taskStateRank("assigned")) return undefined;
    if (taskStateRank(state) > taskStateRank("running")) return undefined;
    if (!isLive(task)) return "shutdown";
    if (state === "running") return this.random() < 0.02 ? "failed" : undefined;
    const next = agentSteps[agentSteps.indexOf(state) + 1];
    return next === "starting" && task.desiredState === "ready" ? undefined : next;
  }

  /** Lets everything happen that is still to come within `steps` seconds. */
  async rest(steps = 200): Promise<void> {
    for (let step = 0; step < steps; step++) {
      await this.plan();
      await this.moveAgents();
    }
    await this.plan();
  }

  /** Keys of all addresses in use, one for each holder. */
  addressesInUse(): string[] {
    const view = this.store.view();
    const holders = [...view.list("task"), ...view.list("node"), ...view.list("service")];
    return holders.filter(holdsAddresses).flatMap((holder) => addressesOf(holder).map(addressKey));
  }
}

/** A node with a container engine; with overlay networks unless told otherwise. */
export function engineNode(
  id: string,
  networks: readonly string[] = ["overlay"],
): ObjectDraft<Node> {
  const { engine, ...rest } = description(id);
  const executors = ["process", "docker"];
  return node(id, { description: { ...rest, engine: { ...engine, executors, networks } } });
}

/** A network whose subnet has six addresses for tasks, nodes and services. */
export function smallNetwork(name: string, subnet: string): NetworkSpec {
  return {
    name,
    labels: {},
    driver: { name: "overlay", options: {} },
    internal: false,
    attachable: false,
    ingress: false,
    addressing: { subnet },
  };
}
