import type { Service, Task, TaskReason } from "@waggle/swarm-state";
import { NO_RESOURCES, taskReasonOf, type VolumeUser } from "@waggle/swarm-state/internal";
import type { AddressAllocator } from "./address-allocator.ts";
import { capabilitiesFor, isCapable } from "./capabilities.ts";
import { freeUnits, unitsOf } from "./generic-resources.ts";
import { blockingConditionOn } from "./node-conditions.ts";
import { type NodeFilter, portsOnNode, type UsedNode } from "./node-usage.ts";
import { hasPlatform, meetsConstraints } from "./placement.ts";
import { isAvailable } from "./task-predicates.ts";
import { hasOverlay, networksOf } from "./task-networks.ts";
import { volumeFilters } from "./volumes/filters.ts";
import { VolumePins } from "./volumes/pins.ts";

/** Why a task gets no node, as its status says it. */
export interface Rejection {
  readonly error: string;
  readonly reason: TaskReason;
}

/** The conditions for the tasks of one service version. */
export interface NodeFilters {
  readonly all: readonly NodeFilter[];
  passes(usage: UsedNode): boolean;
  /** All conditions that the node does not meet, in order. */
  unmet(usage: UsedNode): readonly NodeFilter[];
  /**
   * Why no node can run the task, with Docker's text: e.g.
   * `no suitable node (insufficient resources on 2 nodes)`.
   */
  explainNoNode(usages: Iterable<UsedNode>): Rejection;
  /** Why this node cannot run the task: e.g. `insufficient resources on 1 node`. */
  explainNode(usage: UsedNode): Rejection;
}

/** What the filters read of a task. */
export type FilteredTask = VolumeUser & Pick<Task, "hostPorts">;

/** Creates the filters in order. Errors name the first condition that a node does not meet. */
export function createNodeFilters(
  task: FilteredTask,
  service: Service | undefined,
  allocator: AddressAllocator,
  pins: VolumePins = new VolumePins(allocator.view),
): NodeFilters {
  const filters = [
    ...volumeFilters(pins, task, service),
    readyFilter,
    conditionFilter(task, service),
    ...resourceFilters(task),
    ...capabilitiesFor(task, service, allocator.view).map((need): NodeFilter => ({
      name: "capability",
      passes: ({ node }) => isCapable(node, need),
      explain: missingPlugin,
      details: `no ${need.name}`,
    })),
    ...placementFilters(task),
    ...countingFilters(task),
    ...addressFilters(task, service, allocator),
  ];
  return {
    all: filters,
    passes: (usage) => filters.every((filter) => filter.passes(usage)),
    unmet: (usage) => filters.filter((filter) => !filter.passes(usage)),
    explainNoNode: (usages) => {
      const { summary, details, reason } = explainFailures(filters, usages);
      const text = summary === "" ? "no suitable node" : `no suitable node (${summary})`;
      return { error: [text, ...details].join(". "), reason };
    },
    explainNode: (usage) => {
      const { summary, details, reason } = explainFailures(filters, [usage]);
      return { error: [summary, ...details].join(". "), reason };
    },
  };
}

/** Whether placement depends on a node's other tasks. For most tasks, those need not be read. */
export function dependsOnLoad({
  spec: { reservations, placement },
  hostPorts = [],
}: FilteredTask): boolean {
  const { nanoCpus, memoryBytes, generic = [] } = reservations;
  const counts = [nanoCpus, memoryBytes, generic.length, hostPorts.length];
  return counts.some((count) => count > 0) || placement.maxReplicasPerNode > 0;
}

/** Whether the condition reads a node's other tasks. */
export function readsLoad({ name }: NodeFilter): boolean {
  return name === "resources" || name === "host-ports" || name === "max-replicas";
}

/**
 * Whether a pending task is blocked only by other tasks on a node, through a host port or the
 * per-node replica limit. These filters run after those for resources and placement, so the node
 * passes those.
 */
export function isCrowdedOut({ status }: Task): boolean {
  return taskReasonOf(status) === "crowded-out";
}

/**
 * The reasons of a task that lacks something that other tasks use. If nodes have different ones,
 * the first counts.
 */
const SHORTAGES: readonly TaskReason[] = [
  "crowded-out",
  "insufficient-resources",
  "no-free-address",
];

/** Whether a waiting task lacks something that other tasks use. */
export function lacksCapacity({ status }: Task): boolean {
  const reason = taskReasonOf(status);
  return reason !== undefined && SHORTAGES.includes(reason);
}

const readyFilter: NodeFilter = {
  name: "availability",
  passes: ({ node }) => isAvailable(node),
  explain: (nodes) => `${nodes} not available for new tasks`,
};

function conditionFilter({ spec }: FilteredTask, service: Service | undefined): NodeFilter {
  const networkIds = networksOf(spec, service);
  return {
    name: "conditions",
    passes: ({ node }) => blockingConditionOn(node, spec, networkIds) === undefined,
    explain: (nodes) => `problem with engine, disk or network on ${nodes}`,
  };
}

const missingPlugin = (nodes: string): string => `missing plugin on ${nodes}`;

const insufficientResources = (nodes: string): string => `insufficient resources on ${nodes}`;

function resourceFilters({ spec: { reservations } }: FilteredTask): NodeFilter[] {
  const { nanoCpus, memoryBytes, generic = [] } = reservations;
  if (nanoCpus === 0 && memoryBytes === 0 && generic.length === 0) return [];
  return [
    // These depend only on the node, so the text stays the same while other tasks come and go.
    ...generic.map(({ kind, count }): NodeFilter => ({
      name: "units",
      passes: ({ node }) => unitsOf(node, kind) >= count,
      explain: insufficientResources,
      reason: "insufficient-resources",
      details: count === 1 ? `no unit of ${kind}` : `fewer than ${count} units of ${kind}`,
    })),
    {
      name: "resources",
      passes: (used) => {
        const { node } = used;
        const total = node.description?.resources ?? NO_RESOURCES;
        return (
          used.nanoCpus + nanoCpus <= total.nanoCpus &&
          used.memoryBytes + memoryBytes <= total.memoryBytes &&
          generic.every(({ kind, count }) => freeUnits(node, used.generic, kind).count >= count)
        );
      },
      explain: insufficientResources,
      reason: "insufficient-resources",
    },
  ];
}

function placementFilters({ spec }: FilteredTask): NodeFilter[] {
  return [
    {
      name: "constraints",
      passes: ({ node }) => meetsConstraints(node, spec),
      explain: (nodes) => `scheduling constraints not satisfied on ${nodes}`,
    },
    {
      name: "platform",
      passes: ({ node }) => hasPlatform(node, spec),
      explain: (nodes) => `unsupported platform on ${nodes}`,
    },
  ];
}

function countingFilters(task: FilteredTask): NodeFilter[] {
  const filters: NodeFilter[] = [];
  const ports = portsOnNode(task);
  if (ports.length > 0) {
    filters.push({
      name: "host-ports",
      passes: (usage) => !ports.some((port) => usage.hostPorts.has(port)),
      explain: (nodes) => `host-mode port already in use on ${nodes}`,
      reason: "crowded-out",
    });
  }
  const { maxReplicasPerNode } = task.spec.placement;
  // A global service has one task per node anyway, and briefly two during an update.
  if (maxReplicasPerNode > 0 && task.slot !== 0) {
    filters.push({
      name: "max-replicas",
      passes: (usage) => (usage.liveByService.get(task.serviceId) ?? 0) < maxReplicasPerNode,
      explain: () => "max replicas per node limit exceed",
      reason: "crowded-out",
    });
  }
  return filters;
}

function addressFilters(
  { spec }: FilteredTask,
  service: Service | undefined,
  allocator: AddressAllocator,
): NodeFilter[] {
  const networkIds = networksOf(spec, service);
  if (networkIds.length === 0) return [];
  return [
    {
      name: "addresses",
      passes: ({ node }) => !hasOverlay(node) || allocator.hasFreeAddresses(node, networkIds),
      explain: () => allocator.explain(networkIds),
      reason: "no-free-address",
    },
  ];
}

/**
 * Sorts the conditions in `summary` by frequency. `details` has one sentence per condition that
 * Docker's message does not name.
 */
function explainFailures(
  filters: readonly NodeFilter[],
  usages: Iterable<UsedNode>,
): { readonly summary: string; readonly details: readonly string[]; readonly reason: TaskReason } {
  const failures = new Map<NodeFilter, number>();
  for (const usage of usages) {
    const failed = filters.find((filter) => !filter.passes(usage));
    if (failed !== undefined) failures.set(failed, (failures.get(failed) ?? 0) + 1);
  }
  const counts = new Map<NodeFilter["explain"], number>();
  const details: string[] = [];
  for (const filter of filters) {
    const count = failures.get(filter);
    if (count === undefined) continue;
    counts.set(filter.explain, (counts.get(filter.explain) ?? 0) + count);
    if (filter.details !== undefined) {
      details.push(`${count === 1 ? "1 node has" : `${count} nodes have`} ${filter.details}`);
    }
  }
  const summary = [...counts]
    .sort(([, a], [, b]) => b - a)
    .map(([words, count]) => words(count === 1 ? "1 node" : `${count} nodes`))
    .join("; ");
  const reasons = new Set([...failures.keys()].map((filter) => filter.reason));
  const reason = SHORTAGES.find((shortage) => reasons.has(shortage)) ?? "no-suitable-node";
  return { summary, details, reason };
}
