import { signal } from "@preact/signals";
import type { ChangeRow } from "@waggle/node/internal/dashboard";
import { ACTIVITY_MAX, TASK_ACTIVITY_MAX } from "../limits.ts";

/**
 * The manager's events, plus the task and leader changes that the page has observed. Newest first.
 */
export const activity = signal<readonly ChangeRow[]>([]);
/**
 * The last change of a node or of the leader, for screen readers. Tasks change too often for that.
 */
export const announcement = signal("");

/**
 * Adds entries to the activity list. Only the newest duplicate is kept, so a crash loop takes one
 * line.
 */
export function addChanges(changes: readonly ChangeRow[]): void {
  const all = [...changes, ...activity.value].sort((a, b) => b.timeUs - a.timeUs);
  let ofTasks = 0;
  activity.value = all
    .filter(
      (change, at) =>
        all.findIndex(({ text, user }) => text === change.text && user === change.user) === at,
    )
    .filter(({ kind }) => kind !== "task" || ++ofTasks <= TASK_ACTIVITY_MAX)
    .slice(0, ACTIVITY_MAX);
}

export function report(text: string, kind: "task" | "node", id: string, isProblem = false): void {
  addChanges([{ timeUs: Date.now() * 1_000, text, kind, id, isProblem }]);
}
