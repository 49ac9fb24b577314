import type { GossipJson, NodeJson, RaftJson, TaskJson } from "@waggle/client";
import type { LocalNode } from "@waggle/local-swarm";
import { unavailable } from "../errors.ts";
import { describeError } from "../io/output.ts";

/** Longer than a manager waits for the Raft status of a frozen peer. */
const REQUEST_TIMEOUT_MS = 3_000;

/** A node, as Raft, gossip and the replicated state each see it. */
export interface NodeRow {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /** `worker`, or `manager` and its status in `node ls`. */
  readonly role: string;
  /** The leader's decision: `ready` or `down`. */
  readonly state: string;
  readonly updatedAtMs: number;
  /** `undefined` if the process has exited. */
  readonly pid: number | undefined;
  /** `undefined` for a worker, and for a manager that does not respond. */
  readonly raft: Pick<RaftJson, "Role" | "Term" | "AppliedIndex"> | undefined;
  readonly gossip: string;
  /** Whether the node is down, but the leader delays the replacement of its tasks. */
  readonly isReplacementDelayed: boolean;
}

/** A task that runs or is about to. */
export interface TaskRow {
  readonly id: string;
  /** The service and the slot, which a replacement task inherits. */
  readonly name: string;
  /** Empty until the task is scheduled. */
  readonly node: string;
  readonly state: string;
  readonly updatedAtMs: number;
}

/** The swarm as one manager reports it. All times are Unix milliseconds. */
export interface SwarmSnapshot {
  /** The name of that manager. */
  readonly observer: string;
  readonly readAtMs: number;
  readonly nodes: readonly NodeRow[];
  readonly tasks: readonly TaskRow[];
  /** The elections that the observer has seen, oldest first. */
  readonly terms: RaftJson["Terms"];
  readonly suspicions: GossipJson["Suspicions"];
  /**
   * Why the replicated state could not be read. The tasks and node states are then the last known
   * ones.
   */
  readonly staleReason: string | undefined;
}

/** Returns the Raft leader. A leader that was cut off may still claim an earlier term. */
export function findLeader({ nodes }: SwarmSnapshot): NodeRow | undefined {
  const term = Math.max(...nodes.map(({ raft }) => raft?.Term ?? 0));
  return nodes.find(({ raft }) => raft?.Role === "leader" && raft.Term === term);
}

/** Returns a running worker that has a task, if there is one. */
export function findBusyWorker({ nodes, tasks }: SwarmSnapshot): NodeRow | undefined {
  const workers = nodes.filter(({ role, pid }) => role === "worker" && pid !== undefined);
  return workers.find(({ name }) => tasks.some(({ node }) => node === name));
}

/** Reads snapshots from whichever manager responds. */
export class SnapshotReader {
  readonly #nodes: readonly LocalNode[];
  /** The manager that responded last is first. */
  #managers: readonly LocalNode[];
  #state: ReplicatedState = { nodes: [], tasks: [], delayedNodeIds: [] };

  constructor(managers: readonly LocalNode[], workers: readonly LocalNode[]) {
    this.#managers = managers;
    this.#nodes = [...managers, ...workers];
  }

  /** The managers, starting with the one that is most likely to respond. */
  get managers(): readonly LocalNode[] {
    return this.#managers;
  }

  /**
   * Reads a snapshot from the first manager that responds.
   *
   * @throws The last manager's error, if none responds.
   */
  async read(): Promise<SwarmSnapshot> {
    let lastError: unknown = unavailable("all managers have stopped");
    for (const manager of this.#managers.filter(({ isRunning }) => isRunning)) {
      try {
        const snapshot = await this.#readFrom(manager);
        this.#managers = [manager, ...this.#managers.filter((other) => other !== manager)];
        return snapshot;
      } catch (error) {
        lastError = error;
      }
    }
    throw lastError;
  }

  /**
   * Reads the state before Raft and gossip, so that no snapshot has an effect without its cause.
   */
  async #readFrom(manager: LocalNode): Promise<SwarmSnapshot> {
    let staleReason: string | undefined;
    try {
      this.#state = await readState(manager);
    } catch (error) {
      // Only the state needs a quorum. Raft and gossip can still be shown.
      staleReason = describeError(error);
    }
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    const { Self, Managers } = await manager.client.swarm.managers({ signal });
    const gossip = await manager.client.swarm.gossip({ signal });
    const raftById = new Map(Managers.map(({ NodeID, Raft }) => [NodeID, Raft]));
    const nodes = this.#state.nodes.map((node) => ({
      id: node.ID,
      name: nameOf(node),
      address: node.ManagerStatus?.Addr ?? node.Status.Addr ?? "",
      role: roleOf(node),
      state: node.Status.State,
      updatedAtMs: Date.parse(node.UpdatedAt),
      pid: this.#nodes.find(({ name }) => name === nameOf(node))?.pid,
      raft: raftById.get(node.ID) ?? undefined,
      gossip: gossip.NotAlive[node.ID] ?? "alive",
      isReplacementDelayed: this.#state.delayedNodeIds.includes(node.ID),
    }));
    return {
      observer: manager.name,
      readAtMs: Date.now(),
      nodes: nodes.sort(byName),
      tasks: this.#state.tasks,
      terms: raftById.get(Self)?.Terms ?? [],
      suspicions: gossip.Suspicions,
      staleReason,
    };
  }
}

interface ReplicatedState {
  readonly nodes: readonly NodeJson[];
  readonly tasks: readonly TaskRow[];
  readonly delayedNodeIds: readonly string[];
}

async function readState({ client }: LocalNode): Promise<ReplicatedState> {
  const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  const tasks = await client.tasks.list({ signal });
  const services = await client.services.list({ signal });
  const nodes = await client.nodes.list({ signal });
  const serviceNames = new Map(services.map(({ ID, Spec }) => [ID, Spec.Name]));
  const nodeNames = new Map(nodes.map((node) => [node.ID, nameOf(node)]));
  const rows = tasks.filter(shouldRun).map((task) => {
    const node = nodeNames.get(task.NodeID ?? "") ?? task.NodeID ?? "";
    return {
      id: task.ID,
      name: `${serviceNames.get(task.ServiceID) ?? task.ServiceID}.${task.Slot ?? node}`,
      node,
      state: task.Status.State,
      updatedAtMs: Date.parse(task.Status.Timestamp),
    };
  });
  const delayedNodeIds: string[] = [];
  for (const { ID, Status } of nodes) {
    const hasTasks = tasks.some((task) => task.NodeID === ID && shouldRun(task));
    if (Status.State !== "down" || !hasTasks) continue;
    const { Findings } = await client.nodes.explain(ID, { signal });
    if (Findings.some(({ Cause }) => Cause === "replacement-held")) delayedNodeIds.push(ID);
  }
  return { nodes, tasks: rows.sort(byName), delayedNodeIds };
}

function shouldRun({ DesiredState }: TaskJson): boolean {
  return DesiredState === "running" || DesiredState === "ready";
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name.localeCompare(b.name, "en", { numeric: true });
}

function nameOf(node: NodeJson): string {
  return node.Description.Hostname ?? node.ID;
}

function roleOf({ ManagerStatus: manager }: NodeJson): string {
  if (manager === undefined) return "worker";
  return `manager ${manager.Leader === true ? "leader" : manager.Reachability}`;
}
