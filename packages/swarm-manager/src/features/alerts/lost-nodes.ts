// Which problems follow from a lost node. It may stay in the swarm for months, so only what it
// still causes counts.
import type { Node, Service, Task, View } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { isJob } from "../../control/methods/service.ts";
import type { Finding } from "../../explain/explanation.ts";
import { meetsConstraints } from "../../planner/placement.ts";
import { isLive, isUnassigned } from "../../planner/task-predicates.ts";
import { pinnedVolumesOf } from "../../planner/volumes/pins.ts";
import { findStack, membersOf } from "../../rules/stack-members.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { failingStandbyOf } from "./causes.ts";

/**
 * Whether a node was taken out of service on purpose. Users drain a worker before they switch it
 * off. A drained manager still counts for the quorum.
 */
export function isRetired({ spec, manager }: Node): boolean {
  return spec.availability === "drain" && manager === undefined;
}

export function isLost(node: Node | undefined): boolean {
  return node?.status.state === "down" && !isRetired(node);
}

/** Whether the problem with this key is that of a service without any running task. */
export function isServiceDown(view: View, { key }: { readonly key: string }): boolean {
  const [, id = "", topic] = key.split("/");
  if (topic !== "tasks") return false;
  for (const { nodeId } of view.listBy("task", "running", id)) {
    if (!isNodeLost(view, nodeId)) return false;
  }
  return true;
}

/** The lost node that has caused this finding of the service. */
export function lostNodeOfFinding(
  view: View,
  service: Service,
  finding: Finding,
): string | undefined {
  // The finding for an unschedulable task also lists lost nodes that the task never ran on, so
  // check the tasks instead.
  if (finding.cause === "no-suitable-node") {
    return lostNodeOfTasks(view, [...view.tasksOfService(service.id)].filter(isUnassigned));
  }
  if (finding.cause === "standby" && isRefusedByLiveNode(view, finding)) return undefined;
  const lost = finding.related.flatMap(({ id }) => view.get("node", id) ?? []).filter(isLost);
  const couldRunIt = (node: Node): boolean => meetsConstraints(node, service.spec.task);
  return (finding.cause === "node-without-task" ? lost.find(couldRunIt) : lost[0])?.id;
}

/**
 * Finds a lost node that has taken down a service on which this one may depend. A web server often
 * fails without its database.
 */
export function lostNodeOfStack(view: View, { id, spec }: Service): string | undefined {
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined) return undefined;
  const needed = neededBy(view, stack, spec.name);
  const isOnLostNode = ({ nodeId }: Task): boolean => isLost(view.get("node", nodeId));
  for (const other of membersOf(view, "service", stack)) {
    if (other.id === id || isJob(other.spec) || needed?.has(other.spec.name) === false) continue;
    const isDown = [...view.listBy("task", "running", other.id)].every(isOnLostNode);
    const nodeId = isDown ? lostNodeOfTasks(view, [...view.tasksOfService(other.id)]) : undefined;
    if (nodeId !== undefined) return nodeId;
  }
  return undefined;
}

/** The lost node that has one of these tasks or its data, or from which it has just moved. */
function lostNodeOfTasks(view: View, tasks: readonly Task[]): string | undefined {
  return tasks
    .filter(isLive)
    .flatMap((task) => [
      task.nodeId,
      task.movedFrom?.nodeId ?? "",
      ...pinnedVolumesOf(view, task).map(({ nodeId }) => nodeId),
    ])
    .find((id) => isLost(view.get("node", id)));
}

/**
 * The direct and indirect dependencies of the service. Undefined if no service of the stack depends
 * on a server.
 */
function neededBy(view: View, stack: string, name: string): ReadonlySet<string> | undefined {
  const revisionId = findStack(view, stack)?.deployment.revisionId ?? "";
  const { services = [] } = view.get("revision", revisionId)?.spec ?? {};
  const dependencies = new Map(services.map(({ spec, dependsOn }) => [spec.name, dependsOn]));
  if ([...dependencies.values()].flat().every(({ condition }) => condition === "completed")) {
    return undefined;
  }
  const needed = new Set([name]);
  for (const each of needed) {
    for (const { service } of dependencies.get(each) ?? []) needed.add(service);
  }
  return needed;
}

/**
 * Whether the copy fails on a node that is still up. After the loss of a standby's node, the leader
 * makes a copy on another node. That one can have a problem of its own.
 */
function isRefusedByLiveNode(view: View, finding: Finding): boolean {
  const { problem, target } = failingStandbyOf(view, finding) ?? {};
  if (target === undefined || problem?.nodeId !== target.nodeId) return false;
  return !isLost(view.get("node", target.nodeId));
}
