import type {
  Change,
  Cluster,
  Network,
  Node,
  Service,
  ServiceSpec,
  SwarmObject,
  Task,
  TaskSpec,
  TaskState,
} from "@waggle/swarm-state";
import { defaultTaskSpec } from "@waggle/swarm-state";
import { createTables } from "../../../swarm-state/src/core/tables.ts";
import { OBJECT_KINDS } from "../../../swarm-state/src/swarm/objects/object.ts";
import { swarmIndexing } from "../../../swarm-state/src/swarm/store/tables/tables.ts";
import { TablesView } from "../../../swarm-state/src/swarm/store/view.ts";
import type { ChangedIds, Plan, Planner } from "../../src/planner/planner.ts";
import { hasReturned } from "../../src/planner/returned-tasks.ts";

export const taskSpec: TaskSpec = defaultTaskSpec({
  image: "process",
  command: ["sleep"],
  args: ["1"],
});

const meta = { version: 1, createdAtMs: 0, updatedAtMs: 0 };

export function makeService(
  id: string,
  replicas: number,
  spec: Partial<ServiceSpec> = {},
  rest: Partial<Service> = {},
): Service {
  return {
    ...meta,
    kind: "service",
    id,
    spec: {
      name: id,
      labels: {},
      task: taskSpec,
      mode: { type: "replicated", replicas },
      update: undefined,
      rollback: undefined,
      endpoint: undefined,
      ...spec,
    },
    specVersion: 1,
    previousSpec: undefined,
    previousSpecVersion: undefined,
    updateStatus: undefined,
    ...rest,
  };
}

export function makeNode(id: string, rest: Partial<Node> = {}): Node {
  return {
    ...meta,
    kind: "node",
    id,
    spec: { name: "", labels: {}, role: "worker", availability: "active" },
    description: {
      hostname: id,
      platform: { os: "linux", architecture: "x86_64" },
      resources: { nanoCpus: 4e9, memoryBytes: 4e9 },
      engine: { version: "1", labels: {}, executors: ["process"] },
      address: "10.0.0.1:4000",
    },
    status: { state: "ready", message: "", address: "10.0.0.1:4000" },
    manager: undefined,
    ...rest,
  };
}

/** By default a network with four addresses for tasks, nodes and services: 10.0.1.2 to 10.0.1.5. */
export function makeNetwork(id: string, rest: Partial<Network> = {}): Network {
  return {
    ...meta,
    kind: "network",
    id,
    spec: {
      name: id,
      labels: {},
      driver: { name: "overlay", options: {} },
      internal: false,
      attachable: false,
      ingress: false,
    },
    vxlanId: 4097,
    subnet: "10.0.1.0/28",
    engineRange: "10.0.1.6/31",
    ...rest,
  };
}

export function makeTask(
  id: string,
  slot: number,
  rest: Partial<Task> & { readonly state?: TaskState } = {},
): Task {
  const { state, ...fields } = rest;
  return {
    ...meta,
    kind: "task",
    id,
    serviceId: "web",
    service: { name: "web", labels: {} },
    slot,
    nodeId: "n1",
    spec: taskSpec,
    specVersion: 1,
    status: {
      state: state ?? "running",
      timestampMs: 0,
      appliedAtMs: 0,
      message: "",
      error: "",
      container: undefined,
    },
    desiredState: "running",
    startAfterMs: undefined,
    ...fields,
  };
}

export function makeCluster(taskHistoryLimit: number): Cluster {
  return {
    ...meta,
    kind: "cluster",
    id: "cluster",
    spec: {
      name: "default",
      labels: {},
      taskHistoryLimit,
      raftSnapshotIntervalEntries: 10_000,
      raftTrailingEntries: 500,
    },
    joinSecrets: { worker: "w", manager: "m" },
  };
}

/** A seeded generator of numbers in [0, 1). */
export function createRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let value = Math.imul(state ^ (state >>> 15), state | 1);
    value ^= value + Math.imul(value ^ (value >>> 7), value | 61);
    return ((value ^ (value >>> 14)) >>> 0) / 4_294_967_296;
  };
}

export function createIds(prefix = "t"): () => string {
  let count = 0;
  return () => `${prefix}${String(++count).padStart(6, "0")}`;
}

/**
 * A state that can be written to: the store's tables without its rules. Ids may be short, and are
 * unique over all kinds.
 */
export class FakeState extends TablesView {
  nowMs = 100_000;
  onChange: (change: Change) => void = () => undefined;
  readonly #tables: ReturnType<typeof createTables<SwarmObject>>;
  #writes: number;

  constructor(...objects: SwarmObject[]) {
    const tables = createTables(swarmIndexing);
    super(tables, () => this.#writes);
    this.#tables = tables;
    this.#writes = 1;
    for (const object of objects) this.put(object);
  }

  put(object: SwarmObject): void {
    this.#writes++;
    const old = this.get(object.kind, object.id);
    const stored = {
      ...object,
      version: this.#writes,
      createdAtMs: old?.createdAtMs ?? object.createdAtMs,
    };
    this.#tables.of(object.kind).put(stored);
    this.onChange({ type: old === undefined ? "create" : "update", object: stored });
  }

  /** From now on, calls `onRead` for each object that is read from a table. */
  watchReads(onRead: () => void): void {
    for (const kind of OBJECT_KINDS) {
      const table = this.#tables.of(kind);
      const get = table.get.bind(table);
      table.get = (id) => {
        onRead();
        return get(id);
      };
    }
  }

  remove(id: string): void {
    this.#writes++;
    for (const kind of OBJECT_KINDS) {
      const table = this.#tables.of(kind);
      const object = table.get(id);
      table.remove(id);
      if (object !== undefined) this.onChange({ type: "delete", object });
    }
  }

  /** Writes a plan, as the loop does. */
  apply(plan: Plan): void {
    for (const change of plan.changes) {
      const { kind, id } = change.object;
      const old = this.get(kind, id);
      if (change.type === "create") {
        if (old !== undefined) throw new RangeError(`${id} exists`);
        this.put({ ...change.object, version: 0, createdAtMs: this.nowMs, updatedAtMs: 0 });
        continue;
      }
      if (old?.version !== change.object.version) throw new RangeError(`${id} is stale`);
      if (change.condition?.(this) === false) throw new RangeError(`${id} is not to be written`);
      if (change.type === "delete") this.remove(id);
      else this.put(change.object);
    }
  }

  /**
   * Plans and applies; fails if planning again would still change something. `twin` is asked that
   * about the whole state. Give another planner of the same kind if `planner` remembers what it has
   * read.
   */
  run(planner: Planner, changed?: ChangedIds, twin: Planner = planner): Plan {
    const plan = planner.plan(this, this.nowMs, changed);
    // The orchestrator first decides on a returned task, and plans its replica in the next run.
    const settled = plan.changes.filter(({ object }) => {
      const before = this.get("task", object.id);
      return before !== undefined && hasReturned(this, before);
    });
    this.apply(plan);
    const repeated = twin
      .plan(this, this.nowMs)
      .changes.find((change) => !settled.some(({ group }) => group === change.group));
    if (repeated !== undefined) {
      throw new RangeError(`${planner.name} repeats itself: ${JSON.stringify(repeated)}`);
    }
    return plan;
  }

  setState(id: string, state: TaskState, error = ""): void {
    const task = this.task(id);
    const times = { timestampMs: this.nowMs, appliedAtMs: this.nowMs };
    const runningSinceMs = task.runningSinceMs ?? (state === "running" ? this.nowMs : undefined);
    this.put({ ...task, runningSinceMs, status: { ...task.status, ...times, state, error } });
  }

  task(id: string): Task {
    const task = this.get("task", id);
    if (task === undefined) throw new RangeError(`no task ${id}`);
    return task;
  }

  /** Every task in a line: `id slot desired state node`. */
  summary(serviceId = "web"): string[] {
    return Array.from(
      this.tasksOfService(serviceId),
      (task) =>
        `${task.id} ${task.slot} ${task.desiredState} ${task.status.state} ${task.nodeId || "-"}`,
    );
  }
}
