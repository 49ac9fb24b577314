import { NO_RESOURCES, type Service, type Task, type VolumeUser } from "@waggle/swarm-state";
import { type AddressBook, NO_FREE_ADDRESS } from "./address-book.ts";
import { capabilitiesFor, isCapable } from "./capabilities.ts";
import { freeUnits, unitsOf } from "./generic-resources.ts";
import { hindranceOn } from "./hindrance.ts";
import { type NodeFilter, portsOnNode, type UsedNode } from "./node-usage.ts";
import { hasPlatform, meetsConstraints } from "./placement.ts";
import { isAvailable } from "./task-facts.ts";
import { hasOverlay, networksOf } from "./task-networks.ts";
import { volumeFilters } from "./volumes/filters.ts";
import { VolumePins } from "./volumes/pins.ts";

/** The conditions for the tasks of one service version. */
export interface NodeFilters {
  passes(usage: UsedNode): boolean;
  /** All conditions that the node does not meet, in order. */
  unmet(usage: UsedNode): readonly NodeFilter[];
  /** Why no node can run the task, with Docker's text: e.g. `no suitable node (insufficient resources on 2 nodes)`. */
  explainNoNode(usages: Iterable<UsedNode>): string;
  /** Why this node cannot run the task: e.g. `insufficient resources on 1 node`. */
  explainNode(usage: UsedNode): string;
}

/** What the filters read of a task. */
export type FilteredTask = VolumeUser & Pick<Task, "hostPorts">;

/** Creates the filters in order. Errors name the first condition that a node does not meet. */
export function createNodeFilters(
  task: FilteredTask,
  service: Service | undefined,
  book: AddressBook,
  pins: VolumePins = new VolumePins(book.view),
): NodeFilters {
  const filters = [
    ...volumeFilters(pins, task, service),
    readyFilter,
    conditionFilter(task, service),
    ...resourceFilters(task),
    ...capabilitiesFor(task, service, book.view).map((need): NodeFilter => ({
      name: "capability",
      passes: ({ node }) => isCapable(node, need),
      explain: missingPlugin,
      details: `no ${need.name}`,
    })),
    ...placementFilters(task),
    ...countingFilters(task),
    ...addressFilters(task, service, book),
  ];
  return {
    passes: (usage) => filters.every((filter) => filter.passes(usage)),
    unmet: (usage) => filters.filter((filter) => !filter.passes(usage)),
    explainNoNode: (usages) => {
      const { reasons, details } = explainFailures(filters, usages);
      const reason = reasons === "" ? "no suitable node" : `no suitable node (${reasons})`;
      return [reason, ...details].join(". ");
    },
    explainNode: (usage) => {
      const { reasons, details } = explainFailures(filters, [usage]);
      return [reasons, ...details].join(". ");
    },
  };
}

const INSUFFICIENT_RESOURCES = "insufficient resources";
const PORT_IN_USE = "host-mode port already in use";
const NODE_IS_FULL = "max replicas per node limit exceed";

/**
 * Whether a waiting task would fit on a node without the tasks that are there. These conditions are checked last, so the
 * node meets all others.
 */
export function isCrowdedOut({ status }: Task): boolean {
  return (
    status.state === "pending" &&
    (status.error.includes(PORT_IN_USE) || status.error.includes(NODE_IS_FULL))
  );
}

/** Whether a waiting task lacks something that other tasks use. */
export function lacksRoom(task: Task): boolean {
  const { state, error } = task.status;
  const isShort = error.includes(INSUFFICIENT_RESOURCES) || error.includes(NO_FREE_ADDRESS);
  return isCrowdedOut(task) || (state === "pending" && isShort);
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
    passes: ({ node }) => hindranceOn(node, spec, networkIds) === undefined,
    explain: (nodes) => `problem with engine, disk or network on ${nodes}`,
  };
}

const missingPlugin = (nodes: string): string => `missing plugin on ${nodes}`;

const insufficientResources = (nodes: string): string => `${INSUFFICIENT_RESOURCES} on ${nodes}`;

function resourceFilters({ spec: { reservations } }: FilteredTask): NodeFilter[] {
  const { nanoCpus, memoryBytes, generic = [] } = reservations;
  if (nanoCpus === 0 && memoryBytes === 0 && generic.length === 0) return [];
  return [
    // These depend only on the node, so the text stays the same while other tasks come and go.
    ...generic.map(({ kind, count }): NodeFilter => ({
      name: "units",
      passes: ({ node }) => unitsOf(node, kind) >= count,
      explain: insufficientResources,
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
  if (ports.length > 0)
    filters.push({
      name: "host-ports",
      passes: (usage) => !ports.some((port) => usage.hostPorts.has(port)),
      explain: (nodes) => `${PORT_IN_USE} on ${nodes}`,
    });
  const { maxReplicasPerNode } = task.spec.placement;
  // A global service has one task per node anyway, and briefly two during an update.
  if (maxReplicasPerNode > 0 && task.slot !== 0)
    filters.push({
      name: "max-replicas",
      passes: (usage) => (usage.liveByService.get(task.serviceId) ?? 0) < maxReplicasPerNode,
      explain: () => NODE_IS_FULL,
    });
  return filters;
}

function addressFilters(
  { spec }: FilteredTask,
  service: Service | undefined,
  book: AddressBook,
): NodeFilter[] {
  const networkIds = networksOf(spec, service);
  if (networkIds.length === 0) return [];
  return [
    {
      name: "addresses",
      passes: ({ node }) => !hasOverlay(node) || book.hasRoom(node, networkIds),
      explain: () => book.explain(networkIds),
    },
  ];
}

/** Sorts the reasons by frequency. `details` has one sentence per condition that Docker's message does not name. */
function explainFailures(
  filters: readonly NodeFilter[],
  usages: Iterable<UsedNode>,
): { readonly reasons: string; readonly details: readonly string[] } {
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
    if (filter.details !== undefined)
      details.push(`${count === 1 ? "1 node has" : `${count} nodes have`} ${filter.details}`);
  }
  const reasons = [...counts]
    .sort(([, a], [, b]) => b - a)
    .map(([words, count]) => words(count === 1 ? "1 node" : `${count} nodes`))
    .join("; ");
  return { reasons, details };
}
