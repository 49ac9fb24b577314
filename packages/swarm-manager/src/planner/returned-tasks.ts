import { hasEnded, type Service, type Task, type View } from "@waggle/swarm-state";
import { wasShutDown } from "./causes.ts";
import type { ServiceContext } from "./plan-builder.ts";
import { isInCurrentRun, type Replica, replicaGroup } from "./replicas.ts";
import { isTaskDirty } from "./dirty-tasks.ts";
import { runsOnce } from "./single-runs.ts";
import { isLive, mustLeaveNode, wasAssigned } from "./task-predicates.ts";

/**
 * Time that the agent of a returned node gets to report ended tasks, before their replacements on
 * other nodes are removed.
 */
const RETURNED_REPORT_WAIT_MS = 1_000;

/**
 * With the value `false`, a task of this service that was stopped because its node was down always
 * ends.
 */
const KEEP_RETURNED_LABEL = "waggle.keep-returned-tasks";

/**
 * Whether a task that is stopped because its node is down may be kept if the node returns in time.
 * Such a task gets `Task.mayStayOnReturn`.
 */
export function mayStayOnReturn(view: View, task: Task): boolean {
  const node = view.get("node", task.nodeId);
  return (
    (task.status.state === "running" || (task.status.state === "starting" && runsOnce(task))) &&
    view.get("service", task.serviceId)?.spec.labels[KEEP_RETURNED_LABEL] !== "false" &&
    // An agent that shuts down stops its tasks.
    (node === undefined || !wasShutDown(node.status))
  );
}

/**
 * Whether the node of a task with `Task.mayStayOnReturn` is no longer down, so that the task must
 * now be kept or stopped.
 */
export function hasReturned(view: View, task: Task): boolean {
  return task.mayStay === true && view.get("node", task.nodeId)?.status.state !== "down";
}

/**
 * Decides on the tasks whose node has returned. If the replica `isWanted` and no replacement runs,
 * one of them stays, and the replacements are removed in the same transaction. The others are
 * stopped. Returns whether it has decided.
 */
export function settleReturned(
  { view, service, out }: ServiceContext,
  replica: Replica,
  isWanted: boolean,
): boolean {
  const returned = replica.tasks.filter((task) => hasReturned(view, task));
  if (returned.length === 0) return false;
  const group = replicaGroup(service.id, replica);
  const kept =
    isWanted && needsTask(service, replica)
      ? returned.findLast((task) => fits({ view, service }, replica, task))
      : undefined;
  if (kept !== undefined && keptAtMs(view, replica, kept) > out.nowMs) {
    out.wakeAt(keptAtMs(view, replica, kept), kept);
    return false;
  }
  // Without its successors, the task is the newest of its replica again.
  const successors = kept === undefined ? [] : replica.tasks.slice(replica.tasks.indexOf(kept) + 1);
  for (const task of replica.tasks) {
    const settled = { ...task, mayStay: undefined, startAfterMs: undefined };
    if (task === kept) {
      out.update(group, { ...settled, desiredState: "running", stopCause: undefined });
      out.addReason(task.id, "stays: its node returned before a replacement ran");
    } else if (kept !== undefined && (isLive(task) || successors.includes(task))) {
      if (task.desiredState !== "remove") out.update(group, { ...settled, desiredState: "remove" });
    } else if (returned.includes(task)) out.update(group, settled);
  }
  return true;
}

/**
 * When a task on a returned node may be kept. If a replacement is assigned to another node, the
 * agent first gets time to report: a reboot may have ended the task, and the replacement is then
 * still needed.
 */
function keptAtMs(view: View, { live }: Replica, { nodeId }: Task): number {
  if (!live.some((other) => wasAssigned(other) && other.nodeId !== nodeId)) return 0;
  return (view.get("node", nodeId)?.updatedAtMs ?? 0) + RETURNED_REPORT_WAIT_MS;
}

function needsTask({ spec }: Service, { live }: Replica): boolean {
  if (spec.labels[KEEP_RETURNED_LABEL] === "false") return false;
  // Without a replacement, another replica of the job has taken the concurrency slot of this one.
  const { mode } = spec;
  const isConcurrencyLimited =
    mode.type === "replicated-job" && mode.totalCompletions > mode.maxConcurrent;
  if (isConcurrencyLimited && live.length === 0) return false;
  return live.every((task) => task.status.state !== "running");
}

/**
 * Whether the returned task still fits its service. An update of the service must not be undone.
 * While it is paused, the replacement has the old spec too.
 */
function fits(
  { view, service }: Pick<ServiceContext, "view" | "service">,
  { live }: Replica,
  task: Task,
): boolean {
  if (hasEnded(task) || mustLeaveNode(view, task) || !isInCurrentRun(service, task)) return false;
  if (task.mustMove === true) return false;
  return (
    live.at(-1)?.specVersion === task.specVersion ||
    !isTaskDirty(service, task, view.get("node", task.nodeId))
  );
}
