import { defaultClusterSpec, defaultTaskSpec, STATE_VERSION } from "@waggle/swarm-state";
import type {
  Cluster,
  Node,
  NodeDescription,
  NodeSpec,
  ServiceSpec,
  SwarmStore,
  Task,
  TaskSpec,
  TaskStatus,
} from "@waggle/swarm-state";
import { followsCompose } from "@waggle/swarm-state/internal";
import { createLeaderService } from "../../src/dispatcher/leader-service.ts";
import { createControlApi } from "../../src/index.ts";
import type {
  ControlApi,
  Explanation,
  GossipPort,
  GossipState,
  OpenData,
  Suspicion,
} from "../../src/index.ts";
import { createNodeMonitor } from "../../src/liveness/node-monitor.ts";
import { createPlannerLoop } from "../../src/loop/planner-loop.ts";
import { createPlanners } from "../../src/planner/create-planners.ts";
import { isLive, mayStillRun } from "../../src/planner/task-predicates.ts";
import { everyMinutes } from "../support/every-minutes.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createManualClock } from "../support/manual-clock.ts";
import { create, openStore } from "../support/open-store.ts";
import { createIds, description, idOf, node, serviceSpec, taskStatus } from "../support/samples.ts";

/** What an agent reports for a task that should run. `undefined`: nothing. */
type Behaviour = (task: Task) => Partial<TaskStatus> | undefined;

/** A spec for a service of plain processes. */
export function spec(
  replicas: number,
  task: Partial<TaskSpec> = {},
  rest: Partial<ServiceSpec> = {},
): ServiceSpec {
  return serviceSpec("web", {
    task: { ...defaultTaskSpec({ image: "process", command: ["serve"] }), ...task },
    mode: { type: "replicated", replicas },
    ...rest,
  });
}

/**
 * A leader with the real store, control API, planners and node monitor, in virtual time. Tests play
 * the agents and gossip. Node `a` is the manager.
 */
export class StagedSwarm {
  readonly clock = createManualClock();
  readonly store: SwarmStore = openStore(() => this.clock.now());
  readonly api: ControlApi = this.#controlOf(this.store);
  behaviour: Behaviour = () => ({ state: "running" });
  /** Plays the nodes when a manager asks them for their data. */
  openData: OpenData = () => {
    throw new Error("no node answers");
  };
  /** Whether agents stop tasks. */
  stops = true;
  /** Whether agents prepare the tasks of jobs that must not start yet. */
  prepares = true;
  /** What agents report for the tasks of Compose services that must not start yet. */
  preparation: Behaviour = () => ({ state: "ready" });
  readonly #states = createFakeGossip();
  readonly #suspicions = new Map<string, Suspicion>();
  readonly #gossip: GossipPort = { ...this.#states, suspicionOf: (id) => this.#suspicions.get(id) };
  readonly #shared = { store: this.store, clock: this.clock };
  readonly #monitor = createNodeMonitor({ ...this.#shared, gossip: this.#gossip });
  readonly #leader = createLeaderService({
    store: this.store,
    sessions: this.#monitor,
    now: () => this.clock.now(),
  });

  static async start(nodes = ["a", "b", "c"], { taskHistoryLimit = 5 } = {}): Promise<StagedSwarm> {
    const swarm = new StagedSwarm();
    await swarm.store.update((tx) =>
      tx.create<Cluster>({
        kind: "cluster",
        id: idOf("cluster"),
        spec: { ...defaultClusterSpec(), taskHistoryLimit },
        joinSecrets: { worker: "w", manager: "m" },
        stateVersion: STATE_VERSION,
      }),
    );
    let serial = 0;
    const newId = (): string => `task${String(++serial).padStart(21, "0")}`;
    const logger = {
      warn: ({ error }: { readonly error?: unknown }) => {
        throw error;
      },
    };
    createPlannerLoop({ ...swarm.#shared, planners: createPlanners({ newId }), logger }).start();
    swarm.#monitor.start();
    for (const name of nodes) await swarm.join(name);
    return swarm;
  }

  async join(name: string, described: Partial<NodeDescription> = {}): Promise<void> {
    const role = name === "a" ? "manager" : "worker";
    await create(this.store, node(name, { spec: { ...node(name).spec, role } }));
    await this.connect(name, described);
  }

  async connect(name: string, described: Partial<NodeDescription> = {}): Promise<void> {
    this.#states.say(idOf(name), "alive");
    const reported = { ...description(name), ...described };
    await this.#leader.sessionOpened({
      ...sessionOf(name),
      address: "10.0.0.1:1",
      description: reported,
    });
  }

  disconnect(name: string, reason: "lost" | "bye" = "lost"): Promise<void> {
    return this.#leader.sessionClosed({ ...sessionOf(name), reason });
  }

  /** Gossip suspects the node, or with `declaredBy` declares it dead. */
  suspect(name: string, [first = "", ...others]: readonly string[], declaredBy?: string): void {
    const state: GossipState = declaredBy === undefined ? "suspect" : "dead";
    this.#suspicions.set(idOf(name), {
      nodeId: idOf(name),
      suspectedBy: idOf(first),
      confirmedBy: others.map(idOf),
      reason: "accused",
      startedAtMs: this.clock.now(),
      endedAtMs: undefined,
      outcome: declaredBy === undefined ? "open" : "failed",
      declaredBy: declaredBy === undefined ? "" : idOf(declaredBy),
    });
    this.#states.say(idOf(name), state);
  }

  node(name: string): Node {
    return this.store.view().get("node", idOf(name))!;
  }

  async updateNode(name: string, change: Partial<NodeSpec>): Promise<void> {
    const { id, version, spec: before } = this.node(name);
    await this.api.updateNode({ id, version, spec: { ...before, ...change } });
    await this.pass();
  }

  /** Creates or updates the service, and lets a moment pass. */
  async deploy(wanted: ServiceSpec): Promise<string> {
    const found = this.store.view().byName("service", wanted.name);
    const { id } = await (found === undefined
      ? this.api.createService({ spec: wanted })
      : this.api.updateService({ id: found.id, version: found.version, spec: wanted }));
    await this.pass();
    return id;
  }

  /** Oldest first. */
  tasks(service = "web"): Task[] {
    return [...this.store.view().list("task")].filter((task) => task.service.name === service);
  }

  /** Lets time pass in steps. After each one, agents report. */
  async pass(ms = 600, steps = 12): Promise<void> {
    for (let step = 0; step < steps; step++) {
      await this.clock.advance(ms / steps);
      const view = this.store.view();
      const statuses = [...view.list("task")].flatMap((task) => {
        if (!mayStillRun(view, task)) return [];
        if (task.desiredState === "ready") {
          const ofJob = this.prepares ? ({ state: "ready" } as const) : undefined;
          const ofService = followsCompose(task.service) ? this.preparation(task) : undefined;
          const report = task.jobIteration === undefined ? ofService : ofJob;
          const status = report && { ...taskStatus("running"), ...report };
          return status ? [{ nodeId: task.nodeId, taskId: task.id, status }] : [];
        }
        const stopped = this.stops ? ({ state: "shutdown" } as const) : undefined;
        const report = isLive(task) ? this.behaviour(task) : stopped;
        const status = report && { ...taskStatus("running"), ...report };
        return status ? [{ nodeId: task.nodeId, taskId: task.id, status }] : [];
      });
      await this.#leader.reportStatuses({ statuses });
    }
  }

  /**
   * Asks a new manager that has only a snapshot of the state, as after a change of leader. Returns
   * the answer as text.
   */
  async explain(kind: Explanation["kind"], name = "web"): Promise<string> {
    const store = openStore();
    await store.restore(this.store.view().index, this.store.snapshot());
    const api = this.#controlOf(store);
    const [id = name] = await api.findIds({ kind, text: name });
    const { summary, findings } = await api.explain({ kind, id });
    const lines = findings.flatMap(({ severity, cause, text, details, advice }) => [
      `${severity} ${cause}: ${text}`,
      ...details.map((detail) => `- ${detail}`),
      ...advice.map((line) => `> ${line}`),
    ]);
    return [summary, ...lines].join("\n").replaceAll(/task0+(\d+)/g, "T$1");
  }

  #controlOf(store: SwarmStore): ControlApi {
    return createControlApi({
      store,
      clock: this.clock,
      barrier: () => Promise.resolve(),
      managers: () => new Map(),
      membership: { canRemoveManager: () => true },
      newId: createIds(),
      nextTime: everyMinutes,
      openData: (...call) => this.openData(...call),
      gossip: {
        stateOf: (id) => this.#gossip.stateOf(id),
        suspicionOf: (id) => this.#gossip.suspicionOf?.(id),
      },
    });
  }
}

function sessionOf(name: string) {
  return { managerId: idOf("a"), nodeId: idOf(name), sessionId: `session-${name}` };
}
