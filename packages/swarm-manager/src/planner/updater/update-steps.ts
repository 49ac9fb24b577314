import { replicaKey, taskStateRank } from "@waggle/swarm-state/internal";
import type { Service, StopCause, Task, UpdateStatus, View } from "@waggle/swarm-state";
import { deepEqual } from "../../internal/deep-equal.ts";
import { failureOf, originOf } from "../causes.ts";
import { clusterOfService } from "../clusters/lookup.ts";
import { disruptionAllowedAtMs } from "../clusters/disruption-budget.ts";
import { createTask } from "../new-task.ts";
import { isCrowdedOut, lacksCapacity } from "../node-filters.ts";
import { onlyIf, type ServiceContext } from "../plan-builder.ts";
import { shutDown } from "../replica-tasks.ts";
import { describeReplica } from "../replicas.ts";
import { endedByItself } from "../restart-policy.ts";
import { predecessorOf, preparesFirst, stopsFirst } from "../successors.ts";
import { hasSameSpec } from "../dirty-tasks.ts";
import { mayStillRun } from "../task-predicates.ts";
import { prepareRollback } from "./rollback.ts";
import { settledAtMs, verifiedAtMs } from "./update-progress.ts";
import type { UpdatedReplica, UpdatePhase } from "./update-progress.ts";
import { UPDATE_PRIORITIES, UpdateTracker } from "./update-tracker.ts";
import { orderOf } from "./workers.ts";

/**
 * How long an update with order start-first tries to place a new task beside the old one. If only
 * the old tasks of the service are in the way, the old task then stops first.
 */
const START_FIRST_WAIT_MS = 10_000;

/** Plans the next step of a service's update. The tracker must have read all tasks. */
export function continueUpdate(context: ServiceContext, tracker: UpdateTracker): void {
  const failed = tracker.isUnderWay ? tracker.firstFailure() : undefined;
  if (failed !== undefined) {
    stopUpdate(context, failed, tracker);
    return;
  }
  const isMerging = mergeTasks(context, tracker);
  if (tracker.phase === "paused") return;
  if (tracker.outdatedCount > 0) advance(context, tracker);
  else if (tracker.isUnderWay && !isMerging) complete(context, tracker);
}

/**
 * Reduces each replica that needs no update to one live task. Returns whether any replica had
 * several, or was not checked yet.
 *
 * The old tasks stop when the new one runs. With order stop-first they stop immediately, or when a
 * successor is prepared. Replicas that still need their update are skipped, unless the update is
 * paused. A task can be up to date although the version increased: its spec is the same again, or
 * only the placement changed and its node still fits. Such tasks get the current version and spec,
 * so that comparing versions is enough later.
 */
function mergeTasks(
  context: ServiceContext,
  tracker: UpdateTracker,
  phase: UpdatePhase = tracker.phase,
): boolean {
  let isMerging = false;
  for (const { replica, clean } of tracker.mixed(context.view)) {
    if (!context.out.hasBudgetFor(context.service)) return true;
    if (replica.live.length === 0 || (clean.length === 0 && phase !== "paused")) continue;
    const keep = mostAdvanced(clean.length > 0 ? clean : replica.live);
    const waits = oldTaskStays(context, keep, replica.tasks);
    if (replica.live.length > 1) isMerging = true;
    for (const task of replica.live) {
      const isClean = clean.includes(task);
      const serves = task.status.state === "running" && !isClean;
      const cause = isClean || clean.length === 0 ? "duplicate" : causeToReplace(context, task);
      if (task !== keep && !(waits && serves)) shutDown(context, task, cause);
      else if (isClean) applyCurrentVersion(context, task);
    }
  }
  return isMerging;
}

/** Whether the new task is not yet far enough for the old one to stop. */
function oldTaskStays(context: ServiceContext, task: Task, siblings: readonly Task[]): boolean {
  const { state } = task.status;
  const isAhead = (atMs: number): boolean => {
    if (atMs > context.out.nowMs) context.out.wakeAt(atMs, context.service);
    return atMs > context.out.nowMs;
  };
  // A new task that still cannot be placed at this time stops waiting for capacity beside the old
  // one, which is then stopped first.
  const placeAtMs = task.createdAtMs + START_FIRST_WAIT_MS;
  if (predecessorOf(context.view, task) !== undefined) {
    const allowedAtMs = disruptionAllowedAtMs(context.view, context.service, task);
    if (allowedAtMs === Infinity || isAhead(allowedAtMs)) return true;
    if (state === "ready") return isAhead(task.startAfterMs ?? 0);
    return !lacksCapacity(task) || isAhead(placeAtMs);
  }
  const order = orderOf(context.view, context.service, siblings);
  if (order === "stop-first" || state === "running") return false;
  return !isCrowdedOut(task) || isAhead(placeAtMs);
}

/** Sets the current version and spec on the task without replacing it. */
function applyCurrentVersion({ service, out }: ServiceContext, task: Task): void {
  const { specVersion, spec } = service;
  if (task.specVersion === specVersion) return;
  const ownSpec = hasSameSpec(task.spec, spec.task) ? task.spec : spec.task;
  out.update(replicaKey(task), { ...task, specVersion, spec: ownSpec });
}

function mostAdvanced(tasks: readonly Task[]): Task {
  return tasks.reduce((best, task) =>
    taskStateRank(task.status.state) > taskStateRank(best.status.state) ? task : best,
  );
}

/** Starts the update if necessary, and replaces as many replicas as `parallelism` allows. */
function advance(context: ServiceContext, tracker: UpdateTracker): void {
  const { view, service, out } = context;
  const { config, phase } = tracker;
  if (phase === "idle") {
    setStatus(context, {
      state: "updating",
      startedAtMs: out.nowMs,
      completedAtMs: undefined,
      message: "update in progress",
    });
  }
  let free = config.parallelism === 0 ? Infinity : config.parallelism;
  if (free !== Infinity) {
    for (const busy of tracker.busy(view, out.nowMs)) {
      free--;
      const settled = settledAtMs(busy);
      if (settled !== undefined) out.wakeAt(settled + config.delayMs, service);
    }
  }
  // The missing members of a cluster may need each other to become healthy.
  const startsAllIdle = clusterOfService(view, service.spec) !== undefined;
  for (const priority of UPDATE_PRIORITIES) {
    for (const replica of tracker.outdated(view, priority)) {
      // If a replica's new task failed while the old one still runs, the next attempt does not
      // count for `parallelism`.
      if (priority !== "retry" && free-- <= 0 && !(priority === "idle" && startsAllIdle)) return;
      if (!out.hasBudgetFor(service)) return;
      replace(context, replica);
    }
  }
}

function replace(context: ServiceContext, updated: UpdatedReplica): void {
  const { replica } = updated;
  const { view, service, out } = context;
  const startFirst = !stopsFirst(view, service, replica.tasks);
  const stopping = replica.tasks.some((task) => mayStillRun(view, task));
  // Nothing waits for a task on a node that is down, so it can have no successor.
  const keepsOld = startFirst || (stopping && preparesFirst(service));
  for (const task of replica.live) {
    if (!keepsOld || task.status.state !== "running") {
      shutDown(context, task, causeToReplace(context, task));
    }
  }
  const [old] = replica.live;
  const startAfterMs = keepsOld ? retryAtMs(updated, out.nowMs) : undefined;
  const { id } = createTask(context, replica, {
    waits: startAfterMs !== undefined || (!startFirst && stopping),
    startAfterMs,
    movedFrom: old && originOf(old, causeToReplace(context, old)),
  });
  out.addReason(id, `applies the current spec of the service to ${describeReplica(replica)}`);
}

function causeToReplace({ service }: ServiceContext, task: Task): StopCause {
  if (task.mustMove === true && task.specVersion === service.specVersion) return "rebalance";
  return service.updateStatus?.state.startsWith("rollback") === true ? "rollback" : "update";
}

/**
 * When to retry a replica's update. If a new task failed while the old one still runs, the next
 * attempt waits for the restart delay.
 */
function retryAtMs({ made }: UpdatedReplica, nowMs: number): number | undefined {
  const failed = made.findLast(endedByItself);
  if (failed === undefined) return undefined;
  const timeMs = failed.status.appliedAtMs + failed.spec.restart.delayMs;
  return timeMs > nowMs ? timeMs : undefined;
}

function complete(context: ServiceContext, tracker: UpdateTracker): void {
  const { service, out } = context;
  const settledMs = tracker.lastSettledAtMs();
  // A task does not run yet. Its next status calls the planner again.
  if (settledMs === undefined) return;
  const verified = verifiedAtMs(settledMs, tracker.config);
  if (verified > out.nowMs) {
    out.wakeAt(verified, service);
    return;
  }
  const isRollback = tracker.phase === "rolling-back";
  const startedAtMs = service.updateStatus?.startedAtMs ?? 0;
  if (startedAtMs === out.nowMs) {
    // Write the start of the update first, even if there is nothing to replace, so that clients can
    // see it.
    out.wakeAt(startedAtMs + 1, service);
    return;
  }
  setStatus(context, {
    state: isRollback ? "rollback-completed" : "completed",
    startedAtMs,
    completedAtMs: out.nowMs,
    message: isRollback ? "rollback completed" : "update completed",
    failure: service.updateStatus?.failure,
  });
}

/** Too many failures: pauses the update or rolls it back. A failed rollback is always paused. */
function stopUpdate(context: ServiceContext, failed: Task, tracker: UpdateTracker): void {
  const { view, service, out } = context;
  const cause = `due to failure or early termination of task ${failed.id}`;
  const failure = failureOf(failed);
  const rollback = tracker.phase === "rolling-back";
  const startedAtMs = service.updateStatus?.startedAtMs ?? out.nowMs;
  out.addReason(service.id, `${rollback ? "rollback" : "update"} stopped ${cause}`);
  const wantsRollback = !rollback && tracker.config.failureAction === "rollback";
  const previous = wantsRollback ? prepareRollback(view, service) : undefined;
  if (previous !== undefined && "spec" in previous) {
    rollBack(context, previous, { message: `update rolled back ${cause}`, failure });
    return;
  }
  const obstacle = previous === undefined ? "" : `; cannot roll back: ${previous.obstacle}`;
  setStatus(context, {
    state: rollback ? "rollback-paused" : "paused",
    startedAtMs,
    completedAtMs: undefined,
    message: `${rollback ? "rollback" : "update"} paused ${cause}${obstacle}`,
    failure,
  });
  mergeTasks(context, tracker, "paused");
}

/** Restores the previous spec and starts to apply it. */
function rollBack(
  context: ServiceContext,
  previous: Pick<Service, "spec" | "endpoint">,
  why: Pick<UpdateStatus, "message" | "failure">,
): void {
  const { service, out } = context;
  const restored: Service = {
    ...service,
    ...previous,
    // Versions never decrease. Tasks that already match the previous spec get the new version and
    // stay.
    specVersion: service.specVersion + 1,
    previousSpec: undefined,
    previousSpecVersion: undefined,
    isSpecRepeated: undefined,
    updateStatus: {
      state: "rollback-started",
      startedAtMs: out.nowMs,
      completedAtMs: undefined,
      ...why,
    },
  };
  // Another transaction may remove a secret or take a port meanwhile.
  out.update(service.id, restored, (view) => deepEqual(prepareRollback(view, service), previous));
  out.addReason(service.id, why.message);
  // A user's update may come first, and get the same version. Tasks of this plan would then pass
  // for up to date.
  const isRestored = (view: View): boolean =>
    deepEqual(view.get("service", service.id)?.spec, restored.spec);
  const rolling = { ...context, service: restored, out: onlyIf(out, isRestored) };
  const tracker = new UpdateTracker(restored);
  // The next plan reads the rest of a large service, and continues.
  if (!tracker.read(context.view)) return;
  const isMerging = mergeTasks(rolling, tracker);
  if (tracker.outdatedCount > 0) advance(rolling, tracker);
  else if (!isMerging) out.wakeAt(out.nowMs + 1, service);
}

function setStatus({ service, out }: ServiceContext, updateStatus: UpdateStatus): void {
  out.update(service.id, { ...service, updateStatus });
  out.addReason(service.id, updateStatus.message);
}
