import type { Change, View } from "@waggle/swarm-state";

/**
 * A task that its machine has interrupted neither begins a restart loop nor stops an update.
 * Returns the violation.
 */
export function checkBlame({ object }: Change, view: View): string | undefined {
  const ofLoop = object.kind === "task" ? object.restartLoop?.first : undefined;
  const blamed = object.kind === "service" ? object.updateStatus?.failure : ofLoop;
  const task = view.get("task", blamed?.taskId ?? "");
  if (task?.status.reason !== "interrupted") return undefined;
  return `${object.kind} ${object.id} blames task ${task.id}, which was interrupted`;
}
