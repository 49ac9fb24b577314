import { indexedView, taskStateRank } from "@waggle/swarm-state";
import type {
  Service,
  StopCause,
  Task,
  UpdateConfig,
  UpdateStatus,
  View,
} from "@waggle/swarm-state";
import { deepEqual } from "../../internal/deep-equal.ts";
import { failureOf, ifStorable, originOf } from "../causes.ts";
import { START_FIRST_WAIT_MS, UPDATE_TASKS_PER_PLAN_MAX } from "../limits.ts";
import { newTask } from "../new-task.ts";
import { isCrowdedOut } from "../node-filters.ts";
import { createPlanBuilder, onlyIf, type ServiceContext } from "../plan-builder.ts";
import type { ChangedIds, Planner } from "../planner.ts";
import { shutDown } from "../replica-tasks.ts";
import { describeReplica, replicaGroup, replicaOf } from "../replicas.ts";
import { endedByItself } from "../restart-policy.ts";
import { hasSameSpec, isOutdated } from "../task-dirt.ts";
import { isLive, mayStillRun } from "../task-facts.ts";
import { mustStopFirst } from "../volumes/own-data.ts";
import { prepareRollback } from "./rollback.ts";
import { phaseOf, settledAtMs, verifiedAtMs } from "./update-progress.ts";
import type { UpdatedReplica, UpdatePhase } from "./update-progress.ts";
import { TURNS, UpdateTracker } from "./update-tracker.ts";

/** Options of {@link createUpdater}. */
export interface UpdaterOptions {
  /** Returns a new object id: 25 characters `[0-9a-z]`. */
  readonly newId: () => string;
}

/**
 * Applies a changed task spec to a service, some replicas at a time, and maintains `updateStatus`.
 *
 * The progress is computed from the tasks, so a new leader continues where the old one stopped. A replica is busy from
 * the moment its task is replaced until the new task was observed running and the update delay is over. At most
 * `parallelism` replicas are busy. A replica has failed if a new task of it ended on its own before it had run for
 * `monitorMs`. The share of failed replicas is compared with `maxFailureRatio`.
 *
 * A paused update continues only when the user updates the service again, which clears `updateStatus`.
 */
export function createUpdater(options: UpdaterOptions): Planner {
  const name = "updater";
  /** Of services that are being updated, or whose update is paused. */
  const trackers: Trackers = new Map();
  const settled: SettledServices = new Map();
  return {
    name,
    portionsOf: ["service"],
    readsTasksOfNodes: true,
    plan(given, nowMs, changed) {
      const view = indexedView(given);
      const out = createPlanBuilder(name, nowMs);
      if (changed === undefined || changed.portion?.isFirst === true) {
        trackers.clear();
        settled.clear();
      }
      if (changed !== undefined) refresh(trackers, view, changed);
      for (const id of servicesToPlan(view, changed, settled)) {
        settled.delete(id);
        const service = view.get("service", id);
        // A job is not updated: a changed task spec starts a new run, which the orchestrator does.
        if (service === undefined || service.jobStatus !== undefined) continue;
        const context = { view, service, newId: options.newId, out };
        if (planService(context, trackers) === "settled") settled.set(id, service.specVersion);
      }
      return out.build();
    },
  };
}

type Trackers = Map<string, UpdateTracker>;

/**
 * Services without an update whose tasks were all up to date, with their `specVersion`. If only something else of the
 * service changes, such as its scale, or tasks are deleted, the tasks need not be read again.
 */
type SettledServices = Map<string, number>;

/** Updates the trackers with the changed services and tasks. Drops those that are no longer valid. */
function refresh(trackers: Trackers, view: View, changed: ChangedIds): void {
  for (const id of changed.servicesOfDeletedTasks ?? changed.services) trackers.delete(id);
  // Services first: what a changed task means depends on the start of the update.
  for (const id of changed.services) {
    const service = view.get("service", id);
    if (service === undefined || trackers.get(id)?.follows(service) !== true) trackers.delete(id);
  }
  if (trackers.size === 0) return;
  const refreshTask = (task: Task | undefined): void => {
    if (task !== undefined) trackers.get(task.serviceId)?.taskChanged(view, task);
  };
  for (const id of changed.tasks) refreshTask(view.get("task", id));
  for (const nodeId of changed.nodes)
    for (const task of view.tasksOfNode(nodeId)) refreshTask(task);
}

/** Sorted ids of all services, or with `changed` of the affected ones. */
function servicesToPlan(
  view: View,
  changed: ChangedIds | undefined,
  settled: SettledServices,
): string[] {
  if (changed === undefined) return Array.from(view.list("service"), ({ id }) => id);
  const ids = new Set<string>();
  for (const id of changed.services) {
    const { specVersion, updateStatus } = view.get("service", id) ?? {};
    const isSettled = phaseOf(updateStatus) === "idle" && settled.get(id) === specVersion;
    const isWoken = changed.wokenServices?.has(id) !== false;
    if (specVersion === undefined || !isSettled || isWoken) ids.add(id);
  }
  for (const id of changed.tasks) {
    const task = view.get("task", id);
    if (task !== undefined && !ids.has(task.serviceId) && !needsNoAction(view, task))
      ids.add(task.serviceId);
  }
  for (const nodeId of changed.nodes)
    for (const task of view.tasksOfNode(nodeId))
      // A replica on a paused node no longer counts as busy, so another one may be updated.
      if (!ids.has(task.serviceId) && (isBeingUpdated(view, task) || !needsNoAction(view, task)))
        ids.add(task.serviceId);
  return [...ids].sort();
}

function isBeingUpdated(view: View, { serviceId }: Task): boolean {
  const phase = phaseOf(view.get("service", serviceId)?.updateStatus);
  return phase === "updating" || phase === "rolling-back";
}

/**
 * Whether a change of the task needs no action. Without a running update, that is true of up-to-date tasks; during an
 * update, of new tasks that do not run yet.
 */
function needsNoAction(view: View, task: Task): boolean {
  const service = view.get("service", task.serviceId);
  if (service === undefined) return true;
  if (isBeingUpdated(view, task))
    return (
      isLive(task) &&
      taskStateRank(task.status.state) < taskStateRank("running") &&
      !isCrowdedOut(task) &&
      !isOutdated(service, task)
    );
  let live = 0;
  for (const sibling of view.tasksOfReplica(task)) if (isLive(sibling)) live++;
  const isPaused = phaseOf(service.updateStatus) === "paused";
  return live < 2 && (isPaused || !isOutdated(service, task));
}

/**
 * Whether there is nothing to do: no update is running, all live tasks are up to date, and each replica has only one.
 */
function isSettled({ view, service }: ServiceContext): boolean {
  if (service.updateStatus !== undefined && phaseOf(service.updateStatus) !== "idle") return false;
  const live = new Set<string | number>();
  const outdated: Task[] = [];
  const nameOf = (task: Task) => (task.slot === 0 ? task.nodeId : task.slot);
  for (const task of view.tasksOfService(service.id)) {
    const isOld = isOutdated(service, task);
    if (isLive(task)) {
      if (isOld || live.has(nameOf(task))) return false;
      live.add(nameOf(task));
    } else if (isOld) outdated.push(task);
  }
  // If a finished replica has no live task, its last task must be up to date.
  return outdated.every((task) => live.has(nameOf(task)));
}

function planService(context: ServiceContext, trackers: Trackers): "settled" | undefined {
  const { view, service } = context;
  let tracker = trackers.get(service.id);
  if (tracker?.follows(service) !== true) {
    trackers.delete(service.id);
    // A tracker reads a large service over several plans.
    const isSmall = view.countBy("task", "service", service.id) <= UPDATE_TASKS_PER_PLAN_MAX;
    if (isSmall && isSettled(context)) return "settled";
    tracker = new UpdateTracker(service);
    trackers.set(service.id, tracker);
  }
  if (!tracker.read(view)) {
    context.out.wakeAt(context.out.nowMs, service);
    return undefined;
  }
  if (tracker.isSettled) {
    trackers.delete(service.id);
    return "settled";
  }
  const failed = tracker.isUnderWay ? tracker.firstFailure() : undefined;
  if (failed === undefined) applySpec(context, tracker);
  else stopUpdate(context, failed, tracker);
  return undefined;
}

/** Continues or completes the update. */
function applySpec(context: ServiceContext, tracker: UpdateTracker): void {
  const isMerging = mergeTasks(context, tracker);
  if (tracker.phase === "paused") return;
  if (tracker.outdatedCount > 0) advance(context, tracker);
  else if (tracker.isUnderWay && !isMerging) complete(context, tracker);
}

/**
 * Reduces each replica that needs no update to one live task. Returns whether any replica had several, or was not
 * checked yet.
 *
 * The old tasks stop when the new one runs, or at once with order stop-first. Replicas that still need their update are
 * skipped, unless the update is paused. A task can be up to date although the version increased: its spec is the same
 * again, or only the placement changed and its node still fits. Such tasks get the current version and spec, so that
 * comparing versions is enough later.
 */
function mergeTasks(
  context: ServiceContext,
  tracker: UpdateTracker,
  phase: UpdatePhase = tracker.phase,
): boolean {
  const { config } = tracker;
  let isMerging = false;
  for (const { replica, clean } of tracker.mixed(context.view)) {
    if (!context.out.hasRoomFor(context.service)) return true;
    if (replica.live.length === 0 || (clean.length === 0 && phase !== "paused")) continue;
    const keep = furthest(clean.length > 0 ? clean : replica.live);
    const waits =
      config.order === "start-first" &&
      keep.status.state !== "running" &&
      !needsOldPlace(context, keep);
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

/** Whether the new task has waited in vain for a place beside the old one. */
function needsOldPlace({ out, service }: ServiceContext, task: Task): boolean {
  if (!isCrowdedOut(task)) return false;
  const untilMs = task.createdAtMs + START_FIRST_WAIT_MS;
  if (untilMs > out.nowMs) out.wakeAt(untilMs, service);
  return untilMs <= out.nowMs;
}

/** Sets the current version and spec on the task without replacing it. */
function applyCurrentVersion({ service, out }: ServiceContext, task: Task): void {
  const { specVersion, spec } = service;
  if (task.specVersion === specVersion) return;
  const ownSpec = hasSameSpec(task.spec, spec.task) ? task.spec : spec.task;
  out.update(replicaGroup(service.id, replicaOf(task)), { ...task, specVersion, spec: ownSpec });
}

function furthest(tasks: readonly Task[]): Task {
  return tasks.reduce((best, task) =>
    taskStateRank(task.status.state) > taskStateRank(best.status.state) ? task : best,
  );
}

/** Starts the update if necessary, and replaces as many replicas as `parallelism` allows. */
function advance(context: ServiceContext, tracker: UpdateTracker): void {
  const { view, service, out } = context;
  const { config, phase } = tracker;
  if (phase === "idle")
    setStatus(context, service, {
      state: "updating",
      startedAtMs: out.nowMs,
      completedAtMs: undefined,
      message: "update in progress",
    });
  let free = config.parallelism === 0 ? Infinity : config.parallelism;
  if (free !== Infinity)
    for (const busy of tracker.busy(view, out.nowMs)) {
      free--;
      const settled = settledAtMs(busy);
      if (settled !== undefined) out.wakeAt(settled + config.delayMs, service);
    }
  for (const turn of TURNS)
    for (const replica of tracker.outdated(view, turn)) {
      // If a replica's new task failed while the old one still runs, the next attempt does not count for `parallelism`.
      if (turn !== "retry" && free-- <= 0) return;
      if (!out.hasRoomFor(service)) return;
      replace(context, replica, config);
    }
}

function replace(context: ServiceContext, updated: UpdatedReplica, config: UpdateConfig): void {
  const { replica } = updated;
  const { view, service, newId, out } = context;
  const startFirst =
    config.order === "start-first" &&
    !replica.tasks.some((task) => mustStopFirst(view, service, task));
  const stopping = replica.tasks.some((task) => mayStillRun(view, task));
  for (const task of replica.live)
    if (!startFirst || task.status.state !== "running")
      shutDown(context, task, causeToReplace(context, task));
  const [old] = replica.live;
  const startAfterMs = startFirst ? retryAtMs(updated, out.nowMs) : undefined;
  const id = newId();
  const draft = newTask(view, service, {
    id,
    replica,
    desiredState: startAfterMs === undefined && (startFirst || !stopping) ? "running" : "ready",
    startAfterMs,
    nowMs: out.nowMs,
    movedFrom: old && originOf(old, causeToReplace(context, old)),
  });
  out.create(replicaGroup(service.id, replica), draft);
  out.addReason(id, `applies the current spec of the service to ${describeReplica(replica)}`);
}

function causeToReplace({ service }: ServiceContext, task: Task): StopCause {
  if (task.mustMove === true && task.specVersion === service.specVersion) return "rebalance";
  return service.updateStatus?.state.startsWith("rollback") === true ? "rollback" : "update";
}

/** If a new task failed while the old one still runs, the next attempt waits for the restart delay. */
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
    // Write the start of the update first, even if there is nothing to replace, so that clients can see it.
    out.wakeAt(startedAtMs + 1, service);
    return;
  }
  setStatus(context, service, {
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
  const failure = ifStorable(view, failureOf(failed));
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
  setStatus(context, service, {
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
    // Versions never decrease. Tasks that already match the previous spec get the new version and stay.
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
  // A user's update may come first, and get the same version. Tasks of this plan would then pass for up to date.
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

function setStatus({ out }: ServiceContext, service: Service, updateStatus: UpdateStatus): void {
  out.update(service.id, { ...service, updateStatus });
  out.addReason(service.id, updateStatus.message);
}
