import type { Task, View } from "@waggle/swarm-state";
import { clusterOfService } from "../clusters/lookup.ts";
import { UPDATE_TASKS_PER_PLAN_MAX } from "../limits.ts";
import { isCrowdedOut } from "../node-filters.ts";
import { createPlanBuilder, type ServiceContext } from "../plan-builder.ts";
import type { ChangedIds, Planner } from "../planner.ts";
import { keyInService } from "../replicas.ts";
import { predecessorOf } from "../successors.ts";
import { isOutdated } from "../dirty-tasks.ts";
import { isLive } from "../task-predicates.ts";
import { isBeforeRunning, phaseOf } from "./update-progress.ts";
import { continueUpdate } from "./update-steps.ts";
import { UpdateTracker } from "./update-tracker.ts";

/** Options of {@link createUpdater}. */
export interface UpdaterOptions {
  /** Returns a new object id: 25 characters `[0-9a-z]`. */
  readonly newId: () => string;
}

/**
 * Applies a changed task spec to a service, some replicas at a time, and maintains `updateStatus`.
 *
 * The progress is computed from the tasks, so a new leader continues where the old one stopped. A
 * replica is busy from the moment its task is replaced until the new task was observed running and
 * the update delay is over. At most `parallelism` replicas are busy. A replica has failed if a new
 * task of it ended on its own before it had run for `monitorMs`. The share of failed replicas is
 * compared with `maxFailureRatio`.
 *
 * A paused update continues only when the user updates the service again, which clears
 * `updateStatus`.
 */
export function createUpdater(options: UpdaterOptions): Planner {
  const name = "updater";
  /** The trackers of services that are being updated, or whose update is paused. */
  const trackers: Trackers = new Map();
  const settled: SettledServices = new Map();
  /**
   * Services whose update may wait for the tasks of others in their cluster. Each plan checks them.
   */
  const inClusters = new Set<string>();
  return {
    name,
    portionsOf: ["service"],
    readsTasksOfNodes: true,
    plan(view, nowMs, changed) {
      const out = createPlanBuilder(name, nowMs);
      if (changed === undefined || changed.portion?.isFirst === true) {
        trackers.clear();
        settled.clear();
      }
      if (changed !== undefined) refresh(trackers, view, changed);
      for (const id of new Set([...servicesToPlan(view, changed, settled), ...inClusters])) {
        inClusters.delete(id);
        settled.delete(id);
        const service = view.get("service", id);
        // A job is not updated: a changed task spec starts a new run, which the orchestrator does.
        if (service === undefined || service.jobStatus !== undefined) continue;
        const context = { view, service, newId: options.newId, out };
        if (planService(context, trackers) === "settled") settled.set(id, service.specVersion);
        else if (clusterOfService(view, service.spec) !== undefined) inClusters.add(id);
      }
      return out.build();
    },
  };
}

type Trackers = Map<string, UpdateTracker>;

/**
 * Services without an update whose tasks were all up to date, with their `specVersion`. If only
 * something else of the service changes, such as its scale, or tasks are deleted, the tasks need
 * not be read again.
 */
type SettledServices = Map<string, number>;

/**
 * Updates the trackers with the changed services and tasks. Drops those that are no longer valid.
 */
function refresh(trackers: Trackers, view: View, changed: ChangedIds): void {
  for (const id of changed.servicesOfDeletedTasks ?? changed.services) trackers.delete(id);
  // Services first: what a changed task means depends on the start of the update.
  for (const id of changed.services) {
    const service = view.get("service", id);
    if (service === undefined || trackers.get(id)?.tryAdopt(service) !== true) trackers.delete(id);
  }
  if (trackers.size === 0) return;
  const refreshTask = (task: Task | undefined): void => {
    if (task !== undefined) trackers.get(task.serviceId)?.taskChanged(view, task);
  };
  for (const id of changed.tasks) refreshTask(view.get("task", id));
  for (const nodeId of changed.nodes) {
    for (const task of view.tasksOfNode(nodeId)) refreshTask(task);
  }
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
    if (task !== undefined && !ids.has(task.serviceId) && !needsNoAction(view, task)) {
      ids.add(task.serviceId);
    }
  }
  for (const nodeId of changed.nodes) {
    for (const task of view.tasksOfNode(nodeId))
    // A replica on a paused node no longer counts as busy, so another one may be updated.
    {
      if (!ids.has(task.serviceId) && (isBeingUpdated(view, task) || !needsNoAction(view, task))) {
        ids.add(task.serviceId);
      }
    }
  }
  return [...ids].sort();
}

function isBeingUpdated(view: View, { serviceId }: Task): boolean {
  const phase = phaseOf(view.get("service", serviceId)?.updateStatus);
  return phase === "updating" || phase === "rolling-back";
}

/**
 * Whether a change of the task needs no action. Outside an update, that is true of up-to-date
 * tasks. During an update, it is true of new tasks that do not run yet. A task that is being
 * prepared while its predecessor runs (see `predecessorOf`) always needs action.
 */
function needsNoAction(view: View, task: Task): boolean {
  const service = view.get("service", task.serviceId);
  if (service === undefined) return true;
  if (predecessorOf(view, task) !== undefined) return false;
  if (isBeingUpdated(view, task)) {
    return (
      isLive(task) && isBeforeRunning(task) && !isCrowdedOut(task) && !isOutdated(service, task)
    );
  }
  let live = 0;
  for (const sibling of view.tasksOfReplica(task)) if (isLive(sibling)) live++;
  const isPaused = phaseOf(service.updateStatus) === "paused";
  return live < 2 && (isPaused || !isOutdated(service, task));
}

/**
 * Whether there is nothing to do: no update is running, all live tasks are up to date, and each
 * replica has only one.
 */
function isSettled({ view, service }: ServiceContext): boolean {
  if (service.updateStatus !== undefined && phaseOf(service.updateStatus) !== "idle") return false;
  const live = new Set<string | number>();
  const outdated: Task[] = [];
  for (const task of view.tasksOfService(service.id)) {
    const isOld = isOutdated(service, task);
    if (isLive(task)) {
      if (isOld || live.has(keyInService(task))) return false;
      live.add(keyInService(task));
    } else if (isOld) outdated.push(task);
  }
  // If a finished replica has no live task, its last task must be up to date.
  return outdated.every((task) => live.has(keyInService(task)));
}

function planService(context: ServiceContext, trackers: Trackers): "settled" | undefined {
  const { view, service } = context;
  let tracker = trackers.get(service.id);
  if (tracker?.tryAdopt(service) !== true) {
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
    // Do not cache a service with the restart condition `none` as settled. A deployment may remove
    // its lost task, which leaves an outdated task as the last one of that replica.
    return service.spec.task.restart.condition === "none" ? undefined : "settled";
  }
  continueUpdate(context, tracker);
  return undefined;
}
