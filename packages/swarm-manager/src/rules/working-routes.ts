import type { Task, View } from "@waggle/swarm-state";
import { routePagesOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { findStack } from "./stack-members.ts";

/**
 * The value of `Task.workingRoutes`. Only a task of a new release has to prove itself: one that a
 * deployment waits for, or one that would replace a running task after that deployment has failed.
 */
export function workingRoutesOf(view: View, task: Task): string[] | undefined {
  const name = task.service.labels[STACK_LABEL];
  const stack = name === undefined ? undefined : findStack(view, name);
  const { workingRoutes, state } = stack?.deployment ?? {};
  if (stack === undefined || workingRoutes === undefined || state === "deployed") return undefined;
  const service = view.get("service", task.serviceId);
  if (service?.specVersion !== task.specVersion || task.runningSinceMs !== undefined) {
    return undefined;
  }
  const pages = routePagesOf(service.spec);
  const routes = workingRoutes.filter((route) => pages.has(route));
  if (routes.length === 0) return undefined;
  const progress = stack.progress.find(({ serviceId }) => serviceId === service.id);
  const isAwaited =
    state === "deploying" && progress?.state === "updating" && progress.hasNewTasks === true;
  return isAwaited || hasRunningPredecessor(view, task) ? routes : undefined;
}

function hasRunningPredecessor(view: View, task: Task): boolean {
  return [...view.tasksOfReplica(task)].some(
    ({ specVersion, desiredState, status }) =>
      specVersion < task.specVersion && desiredState === "running" && status.state === "running",
  );
}
