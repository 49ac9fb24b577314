import { hasEnded, type Node, type View } from "@waggle/swarm-state";
import { missingCapability } from "../capabilities.ts";
import { canJoin } from "../network-needs.ts";
import { countTask, emptyUsage, hasEnough, type UsedNode } from "../node-usage.ts";
import type { PlanBuilder } from "../plan-builder.ts";
import { shutDown } from "../replica-tasks.ts";
import { byAge } from "../replicas.ts";
import { predecessorOf } from "../successors.ts";
import { isActive, isAvailable, isLive } from "../task-predicates.ts";
import { hasOverlay, isInNetwork } from "../task-networks.ts";

/**
 * Stops tasks for which the node has too few resources, because it has fewer than before. The
 * oldest tasks stay. The orchestrator then creates replacements. Nodes that are paused or not ready
 * keep their tasks.
 */
export function evictTasks(view: View, out: PlanBuilder, usage: UsedNode): void {
  const { node } = usage;
  if (!isAvailable(node)) return;
  if (evictFromNetworks(view, out, node)) return;
  // Almost always true. The tasks need not be read then.
  if (hasEnough(node, usage)) return;
  const kept = emptyUsage();
  for (const task of [...view.tasksOfNode(node.id)].filter(isActive).sort(byAge)) {
    if (predecessorOf(view, task)?.nodeId === node.id) continue;
    // While a Docker Engine is down, its generic resources are unknown. Its tasks stay.
    if (missingCapability(node, task, view.get("service", task.serviceId), view) !== undefined) {
      continue;
    }
    countTask(kept, task, 1);
    if (hasEnough(node, kept)) continue;
    countTask(kept, task, -1);
    shutDown({ view, out }, task, "resources");
    out.addReason(task.id, "its node no longer has the resources that it reserves");
  }
}

/**
 * Stops tasks in networks that the node no longer supports, e.g. because it has lost WireGuard.
 * Returns whether there are any.
 */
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
