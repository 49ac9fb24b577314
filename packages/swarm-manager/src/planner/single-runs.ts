// A task of a stack with the restart condition `none` may be a migration. If the managers lose
// sight of it, only a user can decide to run it again.
import { hasEnded, type Service, type Task } from "@waggle/swarm-state";
import {
  followsCompose,
  isOneOff,
  routesOf,
  STACK_LABEL,
  taskStateRank,
} from "@waggle/swarm-state/internal";
import { isScheduled } from "../rules/schedules/labels.ts";

/** Whether the task must not be repeated once it may have started. It starts in two steps. */
export function runsOnce({ service, spec, jobIteration }: Task): boolean {
  if (spec.restart.condition !== "none" || !(STACK_LABEL in service.labels)) return false;
  if (isScheduled(service) || isOneOff(service)) return false;
  return jobIteration !== undefined || followsCompose(service);
}

/**
 * Whether a task that {@link runsOnce} may have started. The node of a prepared task may have got
 * the order to start it just before it was cut off.
 */
export function mayHaveStarted({ status, desiredState, runningSinceMs }: Task): boolean {
  const { state, container } = status;
  if (state === "ready") return desiredState !== "ready";
  if (state === "shutdown") return container !== undefined || runningSinceMs !== undefined;
  return state !== "rejected" && taskStateRank(state) > taskStateRank("ready");
}

/** Whether the task's node has not reported its end. */
export function lacksResult(task: Task): boolean {
  return !hasEnded(task) || task.status.state === "orphaned";
}

/** Whether the task is known to be a server, and so no script that does its work once. */
export function isServer(service: Service, task: Task): boolean {
  const { mode, endpoint } = service.spec;
  if (service.jobStatus !== undefined) return false;
  return (
    task.status.listens === true ||
    (mode.type === "replicated" && mode.replicas > 1) ||
    (endpoint?.ports.length ?? 0) + routesOf(service).length > 0
  );
}

/** Whether only a command may replace the task, if its node or its machine has ended it. */
export function needsCommand(service: Service, task: Task): boolean {
  return runsOnce(task) && !isServer(service, task);
}
