import type { Annotations, Task, View } from "@waggle/swarm-state";
import { addCount } from "../../internal/maps.ts";
import { dataOfMembers, homeOfMember } from "../clusters/data.ts";
import { clusterOfService, latestContentOf, possibleSeriesOf } from "../clusters/lookup.ts";
import type { UsedNode } from "../node-usage.ts";
import { isLive, wasAssigned } from "../task-predicates.ts";
import { phaseOf } from "../updater/update-progress.ts";
import type { WaitingGroup } from "./waiting-group.ts";

/** The number of a service's tasks on a node. */
export type TaskCount = (usage: UsedNode) => number;

/**
 * Counts the live tasks of the group's service, without those that its oldest `count` tasks
 * replace. With the order start-first, those still run. If they counted, an update could put all
 * replicas on one node. The services of a cluster count as one, which spreads its members. Another
 * member that `planned` replaces counts only on its new node. A member without a placed task counts
 * where its data are.
 */
export function countStaying(
  view: View,
  group: WaitingGroup,
  count: number,
  planned: readonly Task[],
): TaskCount {
  const { serviceId = "", service } = group.oldest() ?? {};
  const names = service === undefined ? [] : spreadTogether(view, service);
  const ids =
    names.length === 0
      ? [serviceId]
      : names.flatMap((name) => view.byName("service", name)?.id ?? []);
  const leaving = new Map<string, number>();
  const replace = (task: Task): void => {
    for (const old of view.tasksOfReplica(task)) {
      if (isLive(old) && wasAssigned(old)) addCount(leaving, old.nodeId, 1);
    }
  };
  if (names.length > 0) {
    for (const task of planned) {
      if (task.serviceId !== serviceId && ids.includes(task.serviceId)) replace(task);
    }
  }
  let left = phaseOf(view.get("service", serviceId)?.updateStatus) === "idle" ? 0 : count;
  for (const task of group.oldestFirst()) {
    if (left-- === 0) break;
    replace(task);
  }
  const absent = service && countAbsentMembers(view, service, planned);
  return ({ node, liveByService }) =>
    ids.reduce((sum, id) => sum + (liveByService.get(id) ?? 0), 0) -
    (leaving.get(node.id) ?? 0) +
    (absent?.get(node.id) ?? 0);
}

/**
 * Lists the services that are spread as one, including possible cluster members. The `VOLUME` of an
 * image shows only when its task is pinned, which is too late to spread it.
 */
function spreadTogether(view: View, service: Annotations): readonly string[] {
  const content = latestContentOf(view, service);
  if (content === undefined) return [];
  return clusterOfService(view, service)?.services ?? possibleSeriesOf(content, service.name);
}

/** Counts the cluster members without a placed task, by the node that they will start on. */
function countAbsentMembers(
  view: View,
  service: Annotations,
  planned: readonly Task[],
): Map<string, number> {
  const counts = new Map<string, number>();
  for (const member of dataOfMembers(view, service)) {
    const { serviceId, slot } = member;
    const nodeId = homeOfMember(member);
    if (nodeId === undefined) continue;
    const isThere = (task: Task): boolean =>
      task.serviceId === serviceId && task.slot === slot && task.nodeId === nodeId && isLive(task);
    const tasks = [...view.tasksOfReplica({ serviceId, slot, nodeId })];
    if (!tasks.some(isThere) && !planned.some(isThere)) addCount(counts, nodeId, 1);
  }
  return counts;
}
