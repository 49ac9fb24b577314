// Schedules new tasks before they are written. A task that is created with its node needs one write
// instead of two, on every manager.
import type { View } from "@waggle/swarm-state";
import { pinNamesOf } from "@waggle/swarm-state/internal";
import { versionKey } from "../node-usage.ts";
import type { PlannedChange } from "../planner.ts";
import { hasOwnData } from "../volumes/own-data.ts";
import { WaitingGroup } from "./waiting-group.ts";

/**
 * The tasks of a plan that can be placed before they are written. There are none if the place of a
 * task could depend on more than the current state: if older tasks wait, or the plan does more than
 * add tasks without volumes that start immediately.
 */
export function groupsOfNewTasks(
  view: View,
  nowMs: number,
  changes: readonly PlannedChange[],
): readonly WaitingGroup[] {
  if (view.countBy("task", "state", "new") + view.countBy("task", "state", "pending") > 0) {
    return [];
  }
  const groups = new Map<string, WaitingGroup>();
  for (const { type, object } of changes) {
    if (type !== "create" || object.kind !== "task") return [];
    const task = { ...object, version: 0, createdAtMs: nowMs, updatedAtMs: nowMs };
    if (task.nodeId !== "" || task.desiredState !== "running") return [];
    if (pinNamesOf(task).length > 0 || hasOwnData(task)) return [];
    groups.getOrInsertComputed(versionKey(task), () => new WaitingGroup()).add(task);
  }
  return [...groups.values()];
}

/**
 * Creates the tasks as the scheduler has assigned them, after its changes of nodes. A task without
 * a node stays new.
 */
export function withAssignments(
  creations: readonly PlannedChange[],
  placed: readonly PlannedChange[],
): readonly PlannedChange[] {
  const byId = new Map(placed.map((change) => [change.object.id, change]));
  const assigned = creations.map((creation): PlannedChange => {
    const { object, condition } = byId.get(creation.object.id) ?? creation;
    if (object.kind !== "task" || object.nodeId === "") return creation;
    const holds = (view: View): boolean =>
      creation.condition?.(view) !== false && condition?.(view) !== false;
    return { type: "create", group: creation.group, object, condition: holds };
  });
  return [...placed.filter(({ object }) => object.kind === "node"), ...assigned];
}
