import { inferLegacyStatusReason } from "../migrations/status-reasons.ts";
import type { Task, TaskReason, TaskState, TaskStatus } from "./objects/task.ts";

const REASONS_OF_STATES: Partial<Record<TaskState, readonly TaskReason[]>> = {
  pending: ["crowded-out", "insufficient-resources", "no-free-address", "no-suitable-node"],
  preparing: ["waits-for-disk"],
  ready: ["waits-for-writer", "waits-for-disk"],
  starting: ["unhealthy-start", "server-error-start", "unavailable-start", "waits-for-disk"],
  running: ["paused"],
  failed: ["not-started", "non-zero-exit", "interrupted"],
  rejected: ["not-started", "interrupted"],
};

/**
 * Returns the reason code of a task status written by any release. A manager that ends a task keeps
 * the other fields of its status, so a reason counts only in its own state.
 */
export function taskReasonOf(status: TaskStatus): TaskReason | undefined {
  const reason = status.reason ?? inferLegacyStatusReason(status);
  return REASONS_OF_STATES[status.state]?.find((known) => known === reason);
}

/** Whether the container of a running task is paused. */
export function isPaused(status: TaskStatus): boolean {
  return taskReasonOf(status) === "paused";
}

/**
 * Whether the task is unhealthy before its first passed check, and gets more time. The last change
 * of its status is then the time at which it became unhealthy.
 */
export function startsUnhealthy({ status }: Pick<Task, "status">): boolean {
  return taskReasonOf(status) === "unhealthy-start" || startsWithServerErrors({ status });
}

/** Whether the task is unhealthy because it answers one of its `workingRoutes` with an error. */
export function startsWithServerErrors({ status }: Pick<Task, "status">): boolean {
  const reason = taskReasonOf(status);
  return reason === "server-error-start" || reason === "unavailable-start";
}

/** Whether the task has ended because its machine or its Docker Engine has stopped. */
export function wasInterrupted({ status }: Pick<Task, "status">): boolean {
  return taskReasonOf(status) === "interrupted";
}
