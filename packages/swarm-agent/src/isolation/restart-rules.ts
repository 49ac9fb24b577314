import type { Task, TaskStatus } from "@waggle/swarm-state";
import { localVolumesOf, restartConditionOf, wasInterrupted } from "@waggle/swarm-state/internal";

/**
 * Which tasks start again after a reboot, while no manager can be reached:
 *
 * - `none`: they all wait for the managers.
 * - `safe`: all but single replicas and tasks with a local volume. Another node may run their
 *   replacement.
 * - `all`: those too, at the risk that two instances write.
 */
export type ResumeTasks = "none" | "safe" | "all";

export const RESUME_TASKS: readonly ResumeTasks[] = ["none", "safe", "all"];

/** What happened to the node during an outage in which the managers may have replaced its tasks. */
export interface OutageContext {
  readonly resumeTasks: ResumeTasks;
  /** Whether the machine was rebooted since the last contact with a manager. */
  readonly isRebooted: boolean;
  /** Whether the node was stopped since that contact, and the task did not run when it was back. */
  readonly wasFoundStopped: boolean;
  /** Whether the node reaches no other node, so that the managers probably work. */
  readonly isCutOff: boolean;
}

/** Why a task must not start without managers, or `undefined` if it may. */
export function whyWaiting(task: Task, outage: OutageContext): string | undefined {
  if (outage.resumeTasks === "all") return undefined;
  const risk = riskOf(task);
  if (risk !== undefined && (outage.isRebooted || outage.wasFoundStopped || outage.isCutOff)) {
    return (
      `waiting for the managers: it ${risk}, and another node may run its replacement. ` +
      "If none does, run the node with --resume-tasks all"
    );
  }
  if (outage.isRebooted && outage.resumeTasks === "none") {
    return "waiting for the managers after a reboot. To start it without them, run the node with --resume-tasks safe";
  }
  return undefined;
}

/** Why two instances of the task would do harm. A global task is never replaced on another node. */
function riskOf(task: Task): string | undefined {
  if (task.slot === 0) return undefined;
  if (localVolumesOf(task).length > 0) return "has a local volume";
  return task.isOneOfMany === true ? undefined : "is the only replica";
}

/**
 * Whether the restart policy allows another attempt, as the managers would decide.
 * @param earlierEndsMs When the task ended before its earlier restarts by this node, oldest first.
 */
export function allowsRestart(
  task: Task,
  status: TaskStatus,
  earlierEndsMs: readonly number[],
): boolean {
  const { state, timestampMs, localRestarts: { count = 0, interruptions = 0 } = {} } = status;
  const { restart } = task.spec;
  const { restarts = 0 } = task;
  if (state !== "failed" && state !== "rejected" && state !== "complete") return false;
  if (restart.condition === "none") return false;
  if (restartConditionOf(task) === "on-failure" && state === "complete") return false;
  if (restart.maxAttempts === 0 || wasInterrupted({ status })) return true;
  if (restart.windowMs === 0) return restarts + count - interruptions < restart.maxAttempts;
  const oldestMs = earlierEndsMs.at(-restart.maxAttempts) ?? -Infinity;
  // Restart delays are not part of the window.
  return timestampMs - oldestMs - restart.maxAttempts * restart.delayMs >= restart.windowMs;
}
