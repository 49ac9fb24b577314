import type { Node, Service, Task } from "@waggle/swarm-state";
import { AddressAllocator } from "../planner/address-allocator.ts";
import { claimedRoom, isClaimant } from "../planner/failover/claims.ts";
import { createNodeFilters, dependsOnLoad, type FilteredTask } from "../planner/node-filters.ts";
import { countTask, emptyUsage, type NodeFilter, type UsedNode } from "../planner/node-usage.ts";
import { isLive } from "../planner/task-predicates.ts";
import { networksOf } from "../planner/task-networks.ts";
import { pluralize, namedNode, nodeNames } from "../rules/format.ts";
import { type ExplainContext, info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";
import { OBSTACLES_MAX } from "./limits.ts";
import { type PlacementObstacle, obstaclesOf } from "./obstacles.ts";
import { explainVolumeWait } from "./volumes.ts";

/**
 * Returns a function that tries the scheduler's filters on a node. Its result is empty if the task
 * fits there.
 */
export function createFeasibilityCheck(
  { view, nowMs }: ExplainContext,
  task: FilteredTask,
  service: Service | undefined,
): (node: Node) => readonly PlacementObstacle[] {
  const allocator = new AddressAllocator(view, nowMs);
  const filters = createNodeFilters(task, service, allocator);
  const networkIds = networksOf(task.spec, service);
  const named = service?.spec ?? { name: task.serviceId, labels: {} };
  const claims = dependsOnLoad(task) && !isClaimant(view, task) ? claimedRoom(view) : [];
  return (node) => {
    const usage: UsedNode = { ...emptyUsage(), node };
    // A node that is down stops its replaced tasks when it returns. Nobody has to free their
    // resources.
    const isDown = node.status.state === "down";
    for (const other of dependsOnLoad(task) ? view.tasksOfNode(node.id) : []) {
      if (!isDown || isLive(other)) countTask(usage, other, 1);
    }
    let unmet: readonly NodeFilter[] = filters.unmet(usage);
    const claim = unmet.length === 0 ? claims.find(({ nodeId }) => nodeId === node.id) : undefined;
    if (claim !== undefined && task.slot !== 0) {
      for (const each of claims) if (each.nodeId === node.id) countTask(usage, each, 1);
      const { name } = claim.service;
      const text = `its room is kept for ${name}, which needs its volume there`;
      if (!filters.passes(usage)) return [{ text, remedy: `make room for it beside ${name}` }];
    }
    // As in the scheduler, a network counts as full after an attempt to get an address has failed.
    if (unmet.length === 0 && allocator.take(task.serviceId, node, networkIds) === undefined) {
      unmet = filters.unmet(usage);
    }
    return unmet.flatMap((filter) => obstaclesOf(filter, { view, task, service: named, usage }));
  };
}

/** Nodes that cannot run a task, by their first obstacle. */
export class RejectedNodes {
  readonly #groups = new Map<string, { readonly nodeIds: string[]; closest: Candidate }>();

  add(nodeId: string, obstacles: readonly PlacementObstacle[]): void {
    const key = obstacles[0]?.text ?? "";
    const candidate = { nodeId, obstacles };
    const group = this.#groups.get(key) ?? { nodeIds: [], closest: candidate };
    group.nodeIds.push(nodeId);
    if (distanceOf(candidate) < distanceOf(group.closest)) group.closest = candidate;
    this.#groups.set(key, group);
  }

  /**
   * Returns one detail per obstacle, with advice on everything that the closest matching node would
   * need.
   */
  describe({ view }: ExplainContext): Pick<Finding, "details" | "advice" | "related"> {
    const groups = [...this.#groups]
      .sort(([, a], [, b]) => b.nodeIds.length - a.nodeIds.length)
      .slice(0, OBSTACLES_MAX);
    const closest = groups.map(([, group]) => group.closest);
    closest.sort((a, b) => distanceOf(a) - distanceOf(b));
    return {
      details: groups.map(
        ([text, { nodeIds }]) =>
          `${pluralize(nodeIds.length, "node")} (${nodeNames(view, nodeIds)}): ${text}`,
      ),
      advice: closest.map(({ nodeId, obstacles }) => {
        const remedies = new Set(obstacles.map(({ remedy }) => remedy));
        return `For ${namedNode(view, nodeId).name}: ${[...remedies].join("; and ")}.`;
      }),
      related: closest.map(({ nodeId }) => namedNode(view, nodeId)),
    };
  }
}

interface Candidate {
  readonly nodeId: string;
  readonly obstacles: readonly PlacementObstacle[];
}

/** Scores how far a node is from fitting: mainly the number of obstacles. */
function distanceOf({ obstacles }: Candidate): number {
  return obstacles.reduce((sum, { shortage = 0 }) => sum + 1 + shortage / 2, 0);
}

/**
 * Why a task has no node. It is computed from the current state, with the filters of the scheduler.
 */
export async function explainPending(context: ExplainContext, task: Task): Promise<Finding> {
  const { view } = context;
  const findObstacles = createFeasibilityCheck(context, task, view.get("service", task.serviceId));
  const waiting = explainVolumeWait(context, task, findObstacles);
  if (waiting !== undefined) return waiting;
  const own = view.get("node", task.nodeId);
  const rejected = new RejectedNodes();
  for (const node of own === undefined ? view.list("node") : [own]) {
    const obstacles = findObstacles(node);
    if (obstacles.length === 0) {
      return info("waits-for-scheduler", "It fits on a node, and is about to be assigned.");
    }
    rejected.add(node.id, obstacles);
    await context.pause();
  }
  const text = own === undefined ? "No node can run it." : "Its node cannot run it.";
  return problem("no-suitable-node", text, {
    ...rejected.describe(context),
    atMs: task.createdAtMs,
  });
}
