import { hasEnded, type Node, type Task, type View } from "@waggle/swarm-state";
import { missingCapability } from "../capabilities.ts";
import { countUnits, hasUnits, type UsedUnits } from "../generic-resources.ts";
import { canJoin } from "../network-needs.ts";
import type { UsedNode } from "../node-usage.ts";
import type { PlanBuilder } from "../plan-builder.ts";
import { shutDown } from "../replica-tasks.ts";
import { byAge } from "../replicas.ts";
import { isLive, wasAssigned } from "../task-facts.ts";
import { hasOverlay, isInNetwork } from "../task-networks.ts";

/**
 * Stops tasks for which the node has too few resources, because it has fewer than before. The oldest tasks stay. The
 * orchestrator then creates replacements. Nodes that are paused or not ready keep their tasks.
 */
export function evictTasks(view: View, out: PlanBuilder, usage: UsedNode): void {
  const { node } = usage;
  if (node.status.state !== "ready" || node.spec.availability !== "active") return;
  if (evictFromNetworks(view, out, node)) return;
  // Almost always true. The tasks need not be read then.
  if (hasEnough(usage, usage)) return;
  const kept = { nanoCpus: 0, memoryBytes: 0, generic: new Map<string, number>() };
  const tasks = [...view.tasksOfNode(node.id)].filter(
    (task) => isLive(task) && wasAssigned(task) && !hasEnded(task),
  );
  for (const task of tasks.sort(byAge)) {
    // While a Docker Engine is down, its generic resources are unknown. Its tasks stay.
    if (missingCapability(node, task, view.get("service", task.serviceId), view) !== undefined)
      continue;
    reserve(kept, task, 1);
    if (hasEnough(usage, kept)) continue;
    reserve(kept, task, -1);
    shutDown({ view, out }, task, "resources");
    out.addReason(task.id, "its node no longer has the resources that it reserves");
  }
}

/** Stops tasks in networks that the node no longer supports, e.g. because it has lost WireGuard. Returns whether there are any. */
function evictFromNetworks(view: View, out: PlanBuilder, node: Node): boolean {
  const lost = (node.addresses ?? []).filter(
    ({ networkId }) =>
      !hasOverlay(node) || !canJoin(node.description, view.get("network", networkId)),
  );
  if (lost.length === 0) return false;
  let isAnyStopped = false;
  for (const task of view.tasksOfNode(node.id)) {
    if (!isLive(task) || hasEnded(task)) continue;
    if (!lost.some(({ networkId }) => isInNetwork(task, networkId))) continue;
    shutDown({ view, out }, task, "node-unsuitable");
    out.addReason(task.id, "its node no longer supports one of its networks");
    isAnyStopped = true;
  }
  return isAnyStopped;
}

interface Reserved {
  nanoCpus: number;
  memoryBytes: number;
  readonly generic: UsedUnits;
}

function hasEnough({ node }: UsedNode, { nanoCpus, memoryBytes, generic }: Reserved): boolean {
  const total = node.description?.resources;
  if (total === undefined) return true;
  return nanoCpus <= total.nanoCpus && memoryBytes <= total.memoryBytes && hasUnits(node, generic);
}

function reserve(reserved: Reserved, task: Task, times: 1 | -1): void {
  const { nanoCpus, memoryBytes } = task.spec.reservations;
  reserved.nanoCpus += times * nanoCpus;
  reserved.memoryBytes += times * memoryBytes;
  countUnits(reserved.generic, task, times);
}
