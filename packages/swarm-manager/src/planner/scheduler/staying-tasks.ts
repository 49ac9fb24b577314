import type { Task, View } from "@waggle/swarm-state";
import { addCount } from "../../internal/maps.ts";
import { clusterOfService } from "../clusters/members.ts";
import type { UsedNode } from "../node-usage.ts";
import { isLive, wasAssigned } from "../task-facts.ts";
import { phaseOf } from "../updater/update-progress.ts";
import type { WaitingGroup } from "./waiting-group.ts";

/** The number of a service's tasks on a node. */
export type TaskCount = (usage: UsedNode) => number;

/**
 * Counts the live tasks of the group's service, without those that its oldest `count` tasks replace. With the order
 * start-first, those still run. If they counted, an update could put all replicas on one node. The services of a
 * cluster count as one, which spreads its members. Another member that `planned` replaces counts only on its new node.
 */
export function countStaying(
  view: View,
  group: WaitingGroup,
  count: number,
  planned: readonly Task[],
): TaskCount {
  const { serviceId = "", service } = group.oldest() ?? {};
  const cluster = service && clusterOfService(view, service);
  const ids = cluster?.services.flatMap((name) => view.byName("service", name)?.id ?? []) ?? [
    serviceId,
  ];
  const leaving = new Map<string, number>();
  const replace = (task: Task): void => {
    for (const old of view.tasksOfReplica(task))
      if (isLive(old) && wasAssigned(old)) addCount(leaving, old.nodeId, 1);
  };
  if (cluster !== undefined)
    for (const task of planned)
      if (task.serviceId !== serviceId && ids.includes(task.serviceId)) replace(task);
  let left = phaseOf(view.get("service", serviceId)?.updateStatus) === "idle" ? 0 : count;
  for (const task of group.oldestFirst()) {
    if (left-- === 0) break;
    replace(task);
  }
  return ({ node, liveByService }) =>
    ids.reduce((sum, id) => sum + (liveByService.get(id) ?? 0), 0) - (leaving.get(node.id) ?? 0);
}
