import { hasEnded, type StopCause, type Task, type View } from "@waggle/swarm-state";
import { replicaKey } from "@waggle/swarm-state/internal";
import { hasReferences } from "../rules/references.ts";
import { originOf } from "./causes.ts";
import { STOP_WAIT_MS_MAX } from "./limits.ts";
import { createTask } from "./new-task.ts";
import type { PlanBuilder, ServiceContext } from "./plan-builder.ts";
import { describeReplica, type Replica } from "./replicas.ts";
import { restartLoopAfter } from "./restart-loop.ts";
import { hasDoneSetUp, isFinished, restartsAfter } from "./restart-policy.ts";
import { mayStayOnReturn } from "./returned-tasks.ts";
import { predecessorOf, preparesFirst } from "./successors.ts";
import {
  causeToLeave,
  isPrepared,
  isStopping,
  mayStillRun,
  mustLeaveNode,
  startsInTwoSteps,
} from "./task-predicates.ts";

/**
 * Creates a task for a replica without a live one. It waits if an earlier task is still stopping.
 */
export function createFirstTask(context: ServiceContext, replica: Replica): void {
  const { view, out } = context;
  const waits = replica.tasks.some(
    (task) =>
      (task.desiredState === "shutdown" || replica.outdated.includes(task)) &&
      mayStillRun(view, task),
  );
  const last = replica.tasks.at(-1);
  const movedFrom = last?.desiredState === "shutdown" ? originOf(last, last.stopCause) : undefined;
  const draft = createTask(context, replica, { waits, movedFrom });
  out.addReason(draft.id, `created for ${describeReplica(replica)}`);
  if (waits) out.wakeAt(out.nowMs + stopWaitMs(view, replica), draft);
}

/**
 * Starts waiting tasks whose time has come, and stops tasks that ended or must leave their node.
 * Creates a replacement if `mayReplace` and the restart policy allow it.
 */
export function continueReplica(
  context: ServiceContext,
  replica: Replica,
  { mayReplace }: { readonly mayReplace: boolean },
): void {
  const { view, out } = context;
  const unfit = replica.live.filter(
    (task) =>
      (hasEnded(task) || mustLeaveNode(view, task)) &&
      (!isDelayed(task, out.nowMs) || isFinished(task, replica.tasks)),
  );
  for (const task of replica.live) {
    if (task.desiredState === "ready" && !unfit.includes(task)) promote(context, replica, task);
  }
  if (unfit.length === 0) return;
  for (const task of unfit) shutDown(context, task, causeToLeave(view, task));
  const newest = unfit.at(-1);
  // A one-time setup task can complete before it is ever seen running. With the order start-first,
  // the old task would then wait forever, so stop it here.
  if (newest !== undefined && newest === replica.live.at(-1) && hasDoneSetUp(newest)) {
    for (const task of replica.live) if (!unfit.includes(task)) shutDown(context, task, "update");
  }
  if (mayReplace && newest !== undefined && unfit.length === replica.live.length) {
    createReplacement(context, replica, newest);
  }
}

/**
 * Whether the task ended before its restart delay was over, because its node rejected it. It is
 * replaced only after the delay. Otherwise replicas that no node can run would create new tasks as
 * fast as the swarm can write.
 */
function isDelayed(task: Task, nowMs: number): boolean {
  return hasEnded(task) && task.desiredState === "ready" && (task.startAfterMs ?? 0) > nowMs;
}

/** Starts a waiting task when its delay is over and the old task has stopped. */
function promote({ view, service, out }: ServiceContext, replica: Replica, task: Task): void {
  if (!isPrepared(task) && startsInTwoSteps(view, service)) return;
  if (predecessorOf(view, task) !== undefined) return;
  // A node that is unavailable has not stopped the old task. It would start this one beside it,
  // with the same volumes.
  const isBeside = (old: Task) => old !== task && old.nodeId === task.nodeId && !hasEnded(old);
  const shared = replica.tasks.some(isBeside) ? view.get("node", task.nodeId) : undefined;
  if (shared !== undefined && shared.status.state !== "ready") return;
  const stopping = replica.tasks.filter((other) => isStopping(view, other));
  // A successor may have fetched its image for minutes before the old task was told to stop.
  const stopsMs = preparesFirst(service) ? stopping.map((old) => old.updatedAtMs) : [];
  // The node may have just returned.
  if (shared !== undefined) stopsMs.push(shared.updatedAtMs);
  const dueAtMs = Math.max(
    task.startAfterMs ?? 0,
    stopping.length > 0 ? Math.max(task.createdAtMs, ...stopsMs) + stopWaitMs(view, replica) : 0,
  );
  if (dueAtMs > out.nowMs) {
    out.wakeAt(dueAtMs, task);
    return;
  }
  out.update(replicaKey(task), { ...task, desiredState: "running", startAfterMs: undefined });
}

/** How long a new task of the replica waits at most for the others to stop. */
function stopWaitMs(view: View, { tasks }: Replica): number {
  let graceMs = 0;
  for (const task of tasks) {
    if (mayStillRun(view, task)) graceMs = Math.max(graceMs, task.spec.container.stopGracePeriodMs);
  }
  return graceMs + STOP_WAIT_MS_MAX;
}

/** Stops the task and keeps it as history. `cause` is stored unless the task has ended already. */
export function shutDown(
  { view, out }: Pick<ServiceContext, "view" | "out">,
  task: Task,
  cause: StopCause | undefined,
): void {
  const stopCause = hasEnded(task) ? undefined : cause;
  const stopped: Task = {
    ...task,
    desiredState: "shutdown",
    startAfterMs: undefined,
    stopCause,
    ...(stopCause === "node-down" && mayStayOnReturn(view, task) && { mayStay: true }),
  };
  out.update(replicaKey(task), stopped);
}

/**
 * Stops and deletes the task. Each task is a group of its own, since all tasks of a replica may be
 * too much for one transaction.
 */
export function markForRemoval(out: PlanBuilder, task: Task): void {
  if (task.desiredState === "remove") return;
  out.update(task.id, {
    ...task,
    desiredState: "remove",
    startAfterMs: undefined,
    mayStay: undefined,
  });
  out.addReason(
    task.id,
    "no longer wanted: its service or node was removed, or the service scaled down",
  );
}

/** Creates the task that replaces `old`, if the restart policy allows it. */
function createReplacement(context: ServiceContext, replica: Replica, old: Task): void {
  const { view, service, out } = context;
  if (isFinished(old, replica.tasks)) {
    out.addReason(old.id, `${old.status.state}; its restart policy allows no further attempt`);
    return;
  }
  const leaves = mustLeaveNode(view, old);
  const delayMs = leaves || !hasEnded(old) ? 0 : old.spec.restart.delayMs;
  const waits = delayMs > 0 || replica.tasks.some((task) => mayStillRun(view, task));
  const state = service.updateStatus?.state;
  const isPaused = state === "paused" || state === "rollback-paused";
  // While an update is paused, a restarted replica keeps its old spec, if that can still run.
  const like = isPaused && hasReferences(view, old.spec) ? old : undefined;
  const isSameSpec = (like ?? service).specVersion === old.specVersion;
  const draft = createTask(context, replica, {
    waits,
    startAfterMs: delayMs > 0 ? out.nowMs + delayMs : undefined,
    restarts: restartsAfter(old, replica.tasks),
    like,
    restartLoop: isSameSpec ? restartLoopAfter(old, out.nowMs) : undefined,
    movedFrom: originOf(old, causeToLeave(view, old)),
  });
  if (delayMs > 0) out.wakeAt(out.nowMs + delayMs, draft);
  else if (waits) out.wakeAt(out.nowMs + stopWaitMs(view, replica), draft);
  const cause = leaves && !hasEnded(old) ? "cannot stay on its node" : old.status.state;
  out.addReason(
    draft.id,
    `replaces ${old.id} (${cause}) in ${describeReplica(replica)} after ${delayMs} ms`,
  );
}
