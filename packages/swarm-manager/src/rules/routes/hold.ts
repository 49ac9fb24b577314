import { hasEnded, type Route, type Service, type Task, type View } from "@waggle/swarm-state";
import { ROUTE_HOLD_MS_MAX } from "@waggle/swarm-state/internal";

/**
 * By default, a route holds requests for the stop grace period of its service and this time, in
 * which the next task can start.
 */
const ROUTE_HOLD_START_MS = 20_000;

/** How long the route holds requests while the service has no ready task. */
export function holdMsOf({ holdMs }: Route, { spec }: Service): number {
  const graceMs = Math.ceil(spec.task.container.stopGracePeriodMs);
  return holdMs ?? Math.min(graceMs + ROUTE_HOLD_START_MS, ROUTE_HOLD_MS_MAX);
}

/**
 * Whether the task should run now or soon. A failed task is wanted until the write that creates its
 * replacement.
 */
export function isWanted({ desiredState }: Task): boolean {
  return desiredState === "running" || desiredState === "ready";
}

/**
 * Whether the task should run, or was stopped for a volume move. The move of a volume stops a task
 * in one write, and the planner creates its successor in a later one.
 */
export function isWantedOrMoving(task: Task): boolean {
  return isWanted(task) || (task.stopCause === "volume" && !hasEnded(task));
}

/**
 * Whether the service will have a task. False if the service is scaled to 0, or if its restart
 * policy has given up.
 */
export function expectsTask(view: View, { id }: Service): boolean {
  for (const task of view.tasksOfService(id)) if (isWantedOrMoving(task)) return true;
  return false;
}
