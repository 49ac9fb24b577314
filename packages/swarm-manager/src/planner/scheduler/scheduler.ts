import { hasEnded, type Task, type View } from "@waggle/swarm-state";
import { AddressAllocator } from "../address-allocator.ts";
import { claimUnits } from "../generic-resources.ts";
import {
  FAULTY_NODE_FAILURES_MIN,
  NEW_TASKS_PER_PLAN_MAX,
  SINGLE_TASKS_PER_PLAN_MAX,
} from "../limits.ts";
import { newStatus } from "../new-task.ts";
import { createNodeFilters, type NodeFilters, type Rejection } from "../node-filters.ts";
import { bestNode, countRecent, usageWithout, type UsedNode, versionKey } from "../node-usage.ts";
import { createPlanBuilder, type PlanBuilder } from "../plan-builder.ts";
import type { ChangedIds, Planner } from "../planner.ts";
import { RecentAddresses } from "../recent-addresses.ts";
import { predecessorOf } from "../successors.ts";
import { isLive, isUnassigned } from "../task-predicates.ts";
import { hasOverlay, isInNetwork, networksOf } from "../task-networks.ts";
import { relayFieldsOf } from "../task-relay.ts";
import { PinWriter, requiredFieldsOf } from "../volumes/pin-writer.ts";
import { VolumePins } from "../volumes/pins.ts";
import { DueGroups } from "./due-groups.ts";
import { evictTasks } from "./evict-tasks.ts";
import { inPlacementOrder } from "./placement-order.ts";
import { groupsOfNewTasks, withAssignments } from "./new-tasks.ts";
import { createPlacementTree, type NodeChooser } from "./placement-tree.ts";
import { PlanBudget } from "./plan-budget.ts";
import { RecentFailures } from "./recent-failures.ts";
import { countStaying, type TaskCount } from "./staying-tasks.ts";
import { UsageTable } from "./usage-table.ts";
import type { WaitingGroup } from "./waiting-group.ts";
import { WaitingTasks } from "./waiting-tasks.ts";

/**
 * Assigns nodes and network addresses to waiting tasks.
 *
 * First, nodes are filtered: pinned volumes, ready and active, free resources, capabilities,
 * constraints, platform, host ports, tasks per node, free addresses. Then they are ranked: spread
 * labels first, then nodes without repeated failures of this service version, then the fewest tasks
 * of the service or its cluster, then the fewest tasks overall, then the lowest id. So the same
 * state always gives the same plan. Tasks of global services are created for a node; they are
 * assigned first, and wait until their node passes the filters. A task does not count for its
 * service when its replacement is placed.
 *
 * A task that fits on no node stays `pending`, with the reasons in `status.error`. It is tried
 * again whenever a node, its load or a service changes. The oldest services come first, unless so
 * many wait that they are served round-robin; see `DueGroups`. A task that is stopped before it got
 * a node becomes `shutdown`. Tasks whose volumes have a standby come before all others, which leave
 * them their room; see `claimedRoom`.
 *
 * While no task waits, new tasks get their node before they are written; see `groupsOfNewTasks`.
 *
 * If a node has fewer resources than before, tasks that no longer fit are stopped, and the
 * orchestrator replaces them.
 *
 * An agent gets a task in state `assigned`. By then the task's node has an address in each of the
 * task's networks, too. On a node without overlay networks, neither gets addresses: relays carry
 * the task's connections.
 */
export function createScheduler(): Planner {
  const name = "scheduler";
  const recent = new RecentAddresses();
  let plannedAtMs = 0;
  const failures = new RecentFailures();
  const waiting = new WaitingTasks();
  const due = new DueGroups();
  const usage = new UsageTable(
    (task) => recent.add(task, plannedAtMs),
    (task) => failures.add(task),
  );
  return {
    name,
    portionsOf: ["node", "task"],
    plan(view, nowMs, changed) {
      const out = createPlanBuilder(name, nowMs);
      plannedAtMs = nowMs;
      usage.update(view, changed);
      waiting.update(view, changed);
      const pins = new VolumePins(view);
      const pinWriter = new PinWriter(pins, out);
      pinWriter.observe(changed);
      // While a large state is read in batches, the free resources of the nodes are not known yet.
      if (!usage.isComplete) return out.build();
      if (changed !== undefined && !mayMatter(view, changed)) return out.build();
      for (const changedNode of usage.changedNodes(changed)) evictTasks(view, out, changedNode);
      const allocator = new AddressAllocator(view, nowMs, recent);
      const context = { view, out, usage, allocator, failures, pins, pinWriter };
      checkSingleTasks(
        context,
        waiting,
        changed === undefined ? Infinity : SINGLE_TASKS_PER_PLAN_MAX,
      );
      placeGroups(context, due.take(waiting.groups(), context, changed));
      for (const node of allocator.joinedNodes()) out.updateFirst(node.id, node);
      usage.endPlan();
      return out.build();
    },
    amend(view, nowMs, changed, changes) {
      const groups = usage.isComplete ? groupsOfNewTasks(view, nowMs, changes) : [];
      if (groups.length === 0) return changes;
      plannedAtMs = nowMs;
      usage.update(view, changed);
      const out = createPlanBuilder(name, nowMs);
      const pins = new VolumePins(view);
      const allocator = new AddressAllocator(view, nowMs, recent);
      const pinWriter = new PinWriter(pins, out);
      try {
        placeGroups({ view, out, usage, allocator, failures, pins, pinWriter }, groups);
      } finally {
        usage.endPlan();
      }
      for (const node of allocator.joinedNodes()) out.updateFirst(node.id, node);
      return withAssignments(changes, out.build().changes);
    },
  };
}

/** Whether the changes may affect waiting tasks. Mere progress of assigned tasks does not. */
function mayMatter(view: View, changed: ChangedIds): boolean {
  if (changed.hasVolumes === true) return true;
  if (changed.nodes.size > 0 || changed.services.size > 0 || changed.portion?.isLast === true) {
    return true;
  }
  for (const id of changed.tasks) {
    const task = view.get("task", id);
    if (task === undefined || isUnassigned(task) || hasEnded(task) || !isLive(task)) return true;
  }
  return false;
}

interface PlacementContext {
  readonly view: View;
  readonly out: PlanBuilder;
  readonly usage: UsageTable;
  readonly allocator: AddressAllocator;
  readonly pins: VolumePins;
  readonly pinWriter: PinWriter;
  /** The recent failures of deleted tasks. */
  readonly failures: RecentFailures;
}

function checkSingleTasks(context: PlacementContext, waiting: WaitingTasks, max: number): void {
  const { out } = context;
  const budget = new PlanBudget(out, max);
  for (const task of waiting.due()) {
    if (!budget.isLeftFor(task)) return;
    budget.use();
    waiting.checked(task);
    if (isLive(task)) placeOnOwnNode(context, task);
    else markShutdown(out, task);
  }
}

function markShutdown(out: PlanBuilder, task: Task): void {
  const { nowMs } = out;
  const status = { state: "shutdown", timestampMs: nowMs, appliedAtMs: nowMs } as const;
  out.update(task.id, { ...task, status: { ...task.status, ...status, message: "shutdown" } });
}

/** Assigns a task of a global service to its node, or lets it wait. */
function placeOnOwnNode(context: PlacementContext, task: Task): void {
  const node = context.usage.nodeOf(task);
  if (node === undefined) return;
  const service = context.view.get("service", task.serviceId);
  const filters = createNodeFilters(task, service, context.allocator);
  if (placeOnPredecessorNode(context, task, filters)) return;
  if (!filters.passes(node) || !assign(context, task, node)) {
    keepWaiting(context.out, task, filters.explainNode(node));
  }
}

/**
 * Assigns a successor to the node of its predecessor, which has most layers of its image. The two
 * never run concurrently, so they can have the same ports and reservations. Returns whether the
 * node took the task.
 */
function placeOnPredecessorNode(
  context: PlacementContext,
  task: Task,
  filters: NodeFilters,
): boolean {
  const old = predecessorOf(context.view, task);
  const node = old && context.usage.nodeOf(old);
  if (old === undefined || node === undefined || old.mustMove === true) return false;
  const usage = usageWithout(node, old);
  return filters.passes(usage) && assign(context, task, usage);
}

/** A group with tasks that fit on no node. */
interface UnschedulableGroup {
  readonly group: WaitingGroup;
  readonly rejection: Rejection;
  /** Its other tasks, which this plan assigns. */
  readonly placed: ReadonlySet<Task>;
}

/**
 * Places the waiting groups. Errors are written last, and those of small groups first. So a large
 * group that cannot be placed delays no other.
 */
function placeGroups(context: PlacementContext, groups: readonly WaitingGroup[]): void {
  const budget = new PlanBudget(context.out, NEW_TASKS_PER_PLAN_MAX);
  const unschedulableGroups: UnschedulableGroup[] = [];
  for (const { group, sample } of inPlacementOrder(context, groups)) {
    if (!budget.isLeftFor(sample)) return;
    const unschedulable = placeGroup(context, group, { sample, budget });
    if (unschedulable !== undefined) unschedulableGroups.push(unschedulable);
  }
  for (const { group, rejection, placed } of unschedulableGroups.sort(
    (a, b) => a.group.size - b.group.size,
  )) {
    for (const task of group.withOtherError(rejection.error)) {
      if (placed.has(task)) continue;
      if (!budget.isLeftFor(task)) return;
      budget.use();
      keepWaiting(context.out, task, rejection);
    }
  }
}

/** Places the oldest tasks, until one does not fit. */
function placeGroup(
  context: PlacementContext,
  group: WaitingGroup,
  { sample, budget }: { readonly sample: Task; readonly budget: PlanBudget },
): UnschedulableGroup | undefined {
  const service = context.view.get("service", sample.serviceId);
  const filters = createNodeFilters(sample, service, context.allocator, context.pins);
  const count = Math.min(group.size, budget.left);
  const tasksOn = countStaying(context.view, group, count, context.usage.planned);
  const chooser = createChooser(context, sample, filters, { count, tasksOn });
  const placed = new Set<Task>();
  for (const task of group.oldestFirst()) {
    if (!budget.isLeftFor(task)) break;
    if (!placeOnPredecessorNode(context, task, filters) && !placeOne(context, task, chooser)) {
      const rejection = filters.explainNoNode(context.usage.nodes());
      const { error } = rejection;
      // Tasks with another error get their reason when that is written.
      if (task.status.error === error) context.out.addReason(task.id, error);
      return { group, placed, rejection };
    }
    budget.use();
    placed.add(task);
  }
  return undefined;
}

/**
 * Places one task, and returns whether a node took it. If a node has no address for it, it fails
 * the filters from then on.
 */
function placeOne(context: PlacementContext, task: Task, chooser: NodeChooser): boolean {
  for (let node = chooser.next(); node !== undefined; node = chooser.next()) {
    if (assign(context, task, node)) {
      chooser.placed();
      return true;
    }
  }
  return false;
}

/**
 * Chooses nodes for `count` tasks. Compares all nodes only if there are spread labels, or too few
 * nodes without a task of the service.
 */
function createChooser(
  context: PlacementContext,
  sample: Task,
  filters: NodeFilters,
  { count, tasksOn }: { readonly count: number; readonly tasksOn: TaskCount },
): NodeChooser {
  const { spread } = sample.spec.placement;
  const failures = countFailures(context, sample);
  const isBetter = (a: UsedNode, b: UsedNode): boolean => {
    const order = failures(a) - failures(b) || tasksOn(a) - tasksOn(b) || a.liveTasks - b.liveTasks;
    return order === 0 ? a.node.id < b.node.id : order < 0;
  };
  const fits = (usage: UsedNode) => filters.passes(usage);
  const compareAll = (): NodeChooser => {
    const nodes = context.usage.nodes();
    // For a single task, one pass over the nodes is cheaper than sorting them.
    if (count === 1 && spread.length === 0) {
      return { next: () => bestNode(nodes, fits, isBetter), placed: () => undefined };
    }
    return createPlacementTree({ nodes: nodes.filter(fits), spread, tasksOn, isBetter, fits });
  };
  if (spread.length > 0) return compareAll();
  // Nodes with neither tasks nor repeated failures of the service are better than all others.
  const isUnused = (usage: UsedNode) => tasksOn(usage) === 0 && failures(usage) === 0;
  const unused = context.usage.leastLoaded(count, (usage) => isUnused(usage) && fits(usage));
  let others: NodeChooser | undefined;
  return {
    next: () => {
      // Earlier tasks may have taken the last addresses that a node needs.
      for (let usage = unused.shift(); usage !== undefined; usage = unused.shift()) {
        if (fits(usage)) return usage;
      }
      others ??= compareAll();
      return others.next();
    },
    placed: () => others?.placed(),
  };
}

/**
 * Counts the recent failures of the task's service version on a node. Too few for a faulty node
 * count as none.
 */
function countFailures({ out: { nowMs }, failures }: PlacementContext, task: Task): TaskCount {
  const version = versionKey(task);
  const deleted = failures.of(version);
  return ({ node, failuresAtMs }) => {
    if (failuresAtMs.size === 0 && deleted === undefined) return 0;
    const count =
      countRecent(failuresAtMs.get(version), nowMs) + countRecent(deleted?.get(node.id), nowMs);
    return count < FAULTY_NODE_FAILURES_MIN ? 0 : count;
  };
}

/**
 * Assigns the task to the node, with an address in each of its networks. Returns false if a network
 * has no free address.
 */
function assign(context: PlacementContext, task: Task, usage: UsedNode): boolean {
  const { node } = usage;
  const service = context.view.get("service", task.serviceId);
  const networkIds = hasOverlay(node) ? networksOf(task.spec, service) : [];
  const addresses = context.allocator.take(task.id, node, networkIds);
  if (addresses === undefined) return false;
  const claim = context.pinWriter.claim(task, service, node);
  const assigned: Task = {
    ...task,
    nodeId: node.id,
    status: newStatus("assigned", "scheduler assigned task to node", context.out.nowMs),
    addresses: addresses.length > 0 ? addresses : undefined,
    ...relayFieldsOf(task, { node, service }),
    genericResources: claimUnits(usage.node, usage.generic, task.spec),
    ...(claim?.required && requiredFieldsOf(context.view, claim.required)),
  };
  // This plan may also assign an address to the node; that change is written first.
  const isNodeReady = (view: View): boolean =>
    addresses.every(({ networkId }) => isInNetwork(view.get("node", node.id) ?? {}, networkId));
  const mayWrite = (view: View): boolean => isNodeReady(view) && claim?.holds(view) !== false;
  context.out.update(task.id, assigned, addresses.length > 0 || claim ? mayWrite : undefined);
  claim?.write();
  context.usage.plan(assigned);
  return true;
}

/**
 * Marks a task as pending. Writes only new errors, so that a task that cannot be placed does not
 * cause a write at every attempt.
 */
function keepWaiting(out: PlanBuilder, task: Task, { error, reason }: Rejection): void {
  out.addReason(task.id, error);
  if (task.status.state === "pending" && task.status.error === error) return;
  const status = { ...newStatus("pending", "pending task scheduling", out.nowMs), error, reason };
  out.update(task.id, { ...task, status });
}
