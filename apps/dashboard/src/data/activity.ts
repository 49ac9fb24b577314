import { signal } from "@preact/signals";
import type { ChangeRow } from "@waggle/node/dashboard";
import { ACTIVITY_MAX, TASK_ACTIVITY_MAX } from "../limits.ts";

/** The manager's events, and what the page has seen of tasks and leaders. Newest first. */
export const activity = signal<readonly ChangeRow[]>([]);
/** The last change of a node or of the leader, for screen readers. Tasks change too often for that. */
export const announcement = signal("");

/** Of equal entries only the newest stays, so a crash loop has one line. */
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
