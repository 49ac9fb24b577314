import type { Task, TaskState } from "@waggle/swarm-state";
import {
  followsCompose,
  isOneOff,
  restartConditionOf,
  taskStateRank,
  wasInterrupted,
} from "@waggle/swarm-state/internal";
import { failsOnLoss, isScheduled } from "../rules/schedules/labels.ts";
import { wasAssigned } from "./task-predicates.ts";
import { mayHaveStarted, runsOnce } from "./single-runs.ts";

/** States that a task reaches on its own, not because it was stopped or its node was lost. */
const ownEnds: ReadonlySet<TaskState> = new Set<TaskState>(["complete", "failed", "rejected"]);

/**
 * Whether the task exited, or failed to start, on its own. One that its machine has interrupted
 * counts as lost.
 */
export function endedByItself(task: Task): boolean {
  return ownEnds.has(task.status.state) && !wasInterrupted(task);
}

/**
 * Whether the task was stopped because its node was down, drained or removed. The node may later
 * report any end.
 */
export function hadToLeaveNode({ stopCause }: Task): boolean {
  return stopCause?.startsWith("node-") === true;
}

/** Whether the task had ended on its own before anything happened to its node. */
export function isAtFault(task: Task): boolean {
  return endedByItself(task) && !hadToLeaveNode(task);
}

/** Whether the task exited with 0, and its restart condition accepts that. */
export function hasSucceeded(task: Task): boolean {
  return task.status.state === "complete" && restartConditionOf(task) !== "any";
}

/** Whether the task exited with 0 without having been told to stop, and so has done its work. */
export function hasCompleted(task: Task): boolean {
  return hasSucceeded(task) && task.stopCause === undefined;
}

/**
 * Whether the task of a Compose service has done its work. As under Compose, that is a successful
 * update.
 */
export function hasDoneSetUp(task: Task): boolean {
  return hasSucceeded(task) && followsCompose(task.service) && task.jobIteration === undefined;
}

/**
 * Whether the restart policy allows no further task after this one. `siblings` are the tasks of its
 * replica and may include the task itself. Attempts are counted from the stored tasks, so that a
 * new leader gets the same result.
 *
 * A task that was stopped, or whose node was lost, is replaced under every policy, with one
 * exception: with condition `none` a task runs at most once, so it is replaced only if it never
 * reached state `starting`. Schedules and stacks have their own rules for this. They are stricter,
 * because a node that is cut off may have started its task. A one-off command has one task.
 */
export function isFinished(task: Task, siblings: readonly Task[]): boolean {
  if (isOneOff(task.service)) return true;
  const policy = task.spec.restart;
  if (!endedByItself(task) && task.jobIteration !== undefined && isScheduled(task.service)) {
    return failsOnLoss(task.service.labels, policy) && wasAssigned(task);
  }
  if (!endedByItself(task) && runsOnce(task)) return mayHaveStarted(task);
  if (!endedByItself(task)) {
    return (
      policy.condition === "none" && taskStateRank(task.status.state) >= taskStateRank("starting")
    );
  }
  if (policy.condition === "none") return true;
  if (hasSucceeded(task)) return true;
  if (policy.maxAttempts === 0) return false;
  return countRestarts(task, siblings) >= policy.maxAttempts;
}

/**
 * When the leader learned of the task's last start, or 0. A node without managers restarts a task
 * in place, and reports that later.
 */
export function lastStartOf({ runningSinceMs = 0, status }: Task): number {
  const wasRestarted = status.localRestarts !== undefined && status.state === "running";
  return wasRestarted ? status.appliedAtMs : runningSinceMs;
}

/** The value of `Task.restarts` for the task that replaces `old`. */
export function restartsAfter(old: Task, siblings: readonly Task[]): number | undefined {
  const { maxAttempts, windowMs } = old.spec.restart;
  if (maxAttempts === 0 || windowMs > 0) return undefined;
  return countRestarts(old, siblings) + (endedByItself(old) ? 1 : 0);
}

/**
 * Counts earlier tasks of the replica, version and run that ended on their own within the window.
 * Restart delays are not part of the window, so a window shorter than the delay still holds several
 * attempts. Restarts by the task's node count only without a window.
 */
function countRestarts(task: Task, siblings: readonly Task[]): number {
  const { windowMs, delayMs } = task.spec.restart;
  const { count: byNode = 0, interruptions = 0 } = task.status.localRestarts ?? {};
  const local = byNode - interruptions;
  if (windowMs === 0 && task.restarts !== undefined) return task.restarts + local;
  const earlier = siblings
    .filter(
      (sibling) =>
        sibling.id !== task.id &&
        sibling.specVersion === task.specVersion &&
        sibling.jobIteration === task.jobIteration &&
        sibling.desiredState !== "remove" &&
        endedByItself(sibling),
    )
    .sort((a, b) => b.status.appliedAtMs - a.status.appliedAtMs);
  if (windowMs === 0) return earlier.length + local;
  let leftMs = windowMs;
  let endedAtMs = task.status.appliedAtMs;
  let count = 0;
  for (const { status } of earlier) {
    leftMs -= Math.max(0, endedAtMs - status.appliedAtMs - delayMs);
    if (leftMs <= 0) break;
    endedAtMs = status.appliedAtMs;
    count++;
  }
  return count;
}
