import { hasEnded } from "@waggle/swarm-state";
import { followsCompose, isOneOff, STACK_LABEL, taskStateRank } from "@waggle/swarm-state/internal";
import type {
  Node,
  PortConfig,
  Service,
  ServiceSpec,
  StopCause,
  Task,
  View,
} from "@waggle/swarm-state";
import { meetsConstraints } from "./placement.ts";

const assignedRank = taskStateRank("assigned");

/** Whether the task still waits for the scheduler. Tasks of global services have a node already. */
export function isUnassigned(task: Task): boolean {
  return taskStateRank(task.status.state) < assignedRank;
}

/** Whether the task was assigned to a node, whose agent may therefore know it. */
export function wasAssigned(task: Task): boolean {
  return task.nodeId !== "" && !isUnassigned(task);
}

/** Whether the task should run now or soon. */
export function isLive(task: Task): boolean {
  return task.desiredState === "ready" || task.desiredState === "running";
}

/** Whether the task is on a node, should run, and has not ended. */
export function isActive(task: Task): boolean {
  return isLive(task) && wasAssigned(task) && !hasEnded(task);
}

/** Whether the node takes new tasks. */
export function isAvailable({ status, spec }: Node): boolean {
  return status.state === "ready" && spec.availability === "active";
}

/** Whether the task's node was removed or is down, and so cannot report on the task. */
function isNodeLost(view: View, task: Task): boolean {
  if (task.nodeId === "") return false;
  const node = view.get("node", task.nodeId);
  // A user who drains a node that restarts does not want to wait for it.
  if (node?.status.state === "disconnected") return node.spec.availability === "drain";
  return node === undefined || node.status.state === "down";
}

/**
 * Whether the node is down but keeps its tasks for now, because many nodes failed simultaneously.
 */
export function isReplacementDeferred({ status, outage }: Node): boolean {
  return status.state === "down" && outage?.isHeld === true;
}

/**
 * Whether the task cannot stay on its node: the node was removed, is down or drained, or no longer
 * meets the task's constraints. A paused node keeps its tasks even if its labels change.
 */
export function mustLeaveNode(view: View, task: Task): boolean {
  return causeToLeave(view, task) !== undefined;
}

/** Why the task cannot stay on its node; see {@link mustLeaveNode}. */
export function causeToLeave(
  view: View,
  { nodeId, spec }: Pick<Task, "nodeId" | "spec">,
): StopCause | undefined {
  if (nodeId === "") return undefined;
  const node = view.get("node", nodeId);
  if (node === undefined) return "node-removed";
  if (node.status.state === "down" && !isReplacementDeferred(node)) return "node-down";
  const { availability } = node.spec;
  if (availability === "drain") return "node-drained";
  const isExcluded = availability === "active" && !meetsConstraints(node, spec);
  return isExcluded ? "constraints" : undefined;
}

/** Whether the task was assigned to a reachable node and has not been observed to end. */
export function mayStillRun(view: View, task: Task): boolean {
  return wasAssigned(task) && !hasEnded(task) && !isNodeLost(view, task);
}

/** Whether the task has to stop but may still run. Its replacement waits for that. */
export function isStopping(view: View, task: Task): boolean {
  return !isLive(task) && mayStillRun(view, task);
}

/** The service's ports in mode `host`, which the node of each task publishes. */
export function hostPortsOf({ endpoint }: ServiceSpec): readonly PortConfig[] {
  return (endpoint?.ports ?? []).filter((port) => port.publishMode === "host");
}

/** The value of `Task.hostPorts`. */
export function hostPortsForTask(service: Service): readonly PortConfig[] | undefined {
  const ports = hostPortsOf(service.spec);
  return ports.length === 0 ? undefined : ports;
}

/**
 * Whether a node first prepares each task of the service, and starts it only when the leader then
 * sets its desired state to `running`. This holds for the jobs that deployments run, and for
 * Compose services without restarts. So the state alone says whether such a task may have begun,
 * even if its node is cut off.
 */
export function startsInTwoSteps(view: View, { jobStatus, schedule, spec }: Service): boolean {
  const isScript =
    spec.task.restart.condition === "none" && followsCompose(spec) && !isOneOff(spec);
  if ((jobStatus === undefined && !isScript) || schedule !== undefined) return false;
  const stack = spec.labels[STACK_LABEL];
  return stack !== undefined && view.byName("stack", stack) !== undefined;
}

export function isPrepared({ status }: Task): boolean {
  return taskStateRank(status.state) >= taskStateRank("ready");
}
