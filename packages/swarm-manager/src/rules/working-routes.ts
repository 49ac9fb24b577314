import type { Service, Stack, Task, View } from "@waggle/swarm-state";
import { routePagesOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { findStack } from "./stack-members.ts";

/**
 * The value of `Task.workingRoutes`. Only a task of a new release has to prove itself: one that a
 * deployment waits for, or one that would replace a running task after that deployment has failed.
 */
export function workingRoutesOf(view: View, task: Task): string[] | undefined {
  const name = task.service.labels[STACK_LABEL];
  if (name === undefined || task.runningSinceMs !== undefined) return undefined;
  const stack = findStack(view, name);
  const service = view.get("service", task.serviceId);
  if (stack === undefined || service === undefined) return undefined;
  const watched = watchedFor(view, stack, service, task);
  if (watched === undefined) return undefined;
  const pages = routePagesOf(service.spec);
  const routes = watched.filter((route) => pages.has(route));
  return routes.length === 0 ? undefined : routes;
}

function watchedFor(
  view: View,
  { deployment, history, progress }: Stack,
  service: Service,
  task: Task,
): readonly string[] | undefined {
  const isRollback = deployment.rollbackTo !== undefined;
  const { workingRoutes } = (isRollback ? history.at(-1) : deployment) ?? {};
  if (workingRoutes === undefined || deployment.state === "deployed") return undefined;
  const { state, hasNewTasks } = progress.find(({ serviceId }) => serviceId === service.id) ?? {};
  const isWritten = state !== "waiting" && task.specVersion === service.specVersion;
  // A rollback holds back none of its own tasks, only those that it has yet to stop.
  if (isRollback && isWritten) return undefined;
  const isAwaited =
    deployment.state === "deploying" && state === "updating" && isWritten && hasNewTasks === true;
  return isAwaited || hasRunningPredecessor(view, task) ? workingRoutes : undefined;
}

function hasRunningPredecessor(view: View, task: Task): boolean {
  return [...view.tasksOfReplica(task)].some(
    ({ specVersion, desiredState, status }) =>
      specVersion < task.specVersion && desiredState === "running" && status.state === "running",
  );
}
