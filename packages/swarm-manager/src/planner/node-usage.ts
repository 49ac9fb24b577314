import { hasEnded, type Node, type Task, type TaskReason } from "@waggle/swarm-state";
import { portKey } from "@waggle/swarm-state/internal";
import { addCount } from "../internal/maps.ts";
import { countUnits, hasUnits, type UsedUnits } from "./generic-resources.ts";
import { FAULTY_NODE_WINDOW_MS } from "./limits.ts";
import { isLive, wasAssigned } from "./task-predicates.ts";

/** The resources that tasks use on one node. */
export interface NodeUsage {
  /** Undefined if the node was removed but still has tasks. */
  node: Node | undefined;
  /** All tasks of the node, including ended ones. */
  tasks: number;
  /** Reserved by all tasks that have not ended, including those that will be stopped. */
  nanoCpus: number;
  memoryBytes: number;
  /** Live tasks of all services. */
  liveTasks: number;
  readonly liveByService: Map<string, number>;
  /** Times of task failures, by {@link versionKey}. */
  readonly failuresAtMs: Map<string, readonly number[]>;
  /** Number of tasks per host port, by {@link portKey}. */
  readonly hostPorts: Map<string, number>;
  readonly generic: UsedUnits;
}

/** The usage of a node that exists. */
export interface UsedNode extends NodeUsage {
  node: Node;
}

export function emptyUsage(): NodeUsage {
  return {
    node: undefined,
    tasks: 0,
    nanoCpus: 0,
    memoryBytes: 0,
    liveTasks: 0,
    liveByService: new Map(),
    failuresAtMs: new Map(),
    hostPorts: new Map(),
    generic: new Map(),
  };
}

/** Identifies one version of a service. */
export function versionKey(task: Task): string {
  return `${task.serviceId}/${task.specVersion}`;
}

/**
 * Keys of the host ports that the task uses. Ports that the node chooses itself are not included.
 */
export function portsOnNode({ hostPorts = [] }: Pick<Task, "hostPorts">): string[] {
  return hostPorts.filter((port) => port.publishedPort !== 0).map(portKey);
}

/**
 * Adds (`times` 1) or subtracts (-1) an assigned task. It uses its reservations and ports until it
 * has ended, even if it will be stopped. It counts as live only while it should run, or may stay
 * when its node returns.
 */
export function countTask(usage: NodeUsage, task: Task, times: 1 | -1): void {
  usage.tasks += times;
  if (hasEnded(task)) {
    countFailure(usage, task, times);
    return;
  }
  if (!wasAssigned(task)) return;
  const { nanoCpus, memoryBytes } = task.spec.reservations;
  usage.nanoCpus += times * nanoCpus;
  usage.memoryBytes += times * memoryBytes;
  for (const port of portsOnNode(task)) addCount(usage.hostPorts, port, times);
  countUnits(usage.generic, task, times);
  if (!isLive(task) && task.mayStay !== true) return;
  usage.liveTasks += times;
  addCount(usage.liveByService, task.serviceId, times);
}

/** Whether the node has all resources that the usage reserves. */
export function hasEnough(node: Node, { nanoCpus, memoryBytes, generic }: NodeUsage): boolean {
  const total = node.description?.resources;
  if (total === undefined) return true;
  return nanoCpus <= total.nanoCpus && memoryBytes <= total.memoryBytes && hasUnits(node, generic);
}

/** A copy of the usage, as it will be when the task has ended. */
export function usageWithout(usage: UsedNode, task: Task): UsedNode {
  const copy = {
    ...usage,
    liveByService: new Map(usage.liveByService),
    hostPorts: new Map(usage.hostPorts),
    generic: new Map(usage.generic),
  };
  countTask(copy, task, -1);
  return copy;
}

/** Whether the task failed on its node, or was rejected by it. */
export function hasFailed({ status: { state } }: Task): boolean {
  return state === "failed" || state === "rejected";
}

function countFailure({ failuresAtMs }: NodeUsage, task: Task, times: 1 | -1): void {
  if (!hasFailed(task)) return;
  const { appliedAtMs } = task.status;
  const key = versionKey(task);
  const known = failuresAtMs.get(key) ?? [];
  const failures =
    times === 1 ? [...known, appliedAtMs] : known.toSpliced(known.indexOf(appliedAtMs), 1);
  if (failures.length === 0) failuresAtMs.delete(key);
  else failuresAtMs.set(key, failures);
}

/** Number of failures that are recent enough to count. */
export function countRecent(timesMs: readonly number[] = [], nowMs: number): number {
  const since = nowMs - FAULTY_NODE_WINDOW_MS;
  let count = 0;
  for (const atMs of timesMs) if (atMs > since) count++;
  return count;
}

/**
 * The best of the nodes that fit. Calls `fits` only for a node that is better than the best so far.
 */
export function bestNode(
  nodes: readonly UsedNode[],
  fits: (usage: UsedNode) => boolean,
  isBetter: (a: UsedNode, b: UsedNode) => boolean,
): UsedNode | undefined {
  let best: UsedNode | undefined;
  for (const usage of nodes) {
    if ((best === undefined || isBetter(usage, best)) && fits(usage)) best = usage;
  }
  return best;
}

/** The kinds of conditions that a node must meet. */
export type FilterName =
  | "volume"
  | "shared-volume"
  | "availability"
  | "conditions"
  | "units"
  | "resources"
  | "capability"
  | "constraints"
  | "platform"
  | "host-ports"
  | "max-replicas"
  | "addresses";

/** A condition that a node must meet. */
export interface NodeFilter {
  readonly name: FilterName;
  readonly passes: (usage: UsedNode) => boolean;
  /** Docker's message for nodes that do not meet it. `nodes` is e.g. `2 nodes`. */
  readonly explain: (nodes: string) => string;
  /** The reason of a task that waits because of it. Default: `no-suitable-node`. */
  readonly reason?: TaskReason;
  /**
   * What is true of these nodes, if Docker's message does not say it: the end of `2 nodes have …`.
   */
  readonly details?: string;
  /** The external volume that these nodes lack. */
  readonly externalVolume?: string;
}
