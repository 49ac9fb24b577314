import type { History } from "./protocol.ts";
import { hasEnded, type SwarmStore, type Task } from "@waggle/swarm-state";
import { inBatches } from "./in-batches.ts";
import { HISTORY_TASKS_MAX, HISTORY_VERSIONS_MAX } from "./limits.ts";
import { taskRow } from "./rows.ts";

/** The ended tasks of a service, and the versions of its task spec that stored tasks have. */
export async function readHistory(
  store: Pick<SwarmStore, "view">,
  serviceId: string,
): Promise<History> {
  let ended: Task[] = [];
  const versions = new Map<number, Task>();
  for await (const tasks of inBatches((after) => store.view().tasksOfService(serviceId, after))) {
    ended = [...ended, ...tasks.filter(hasEnded)]
      .sort((a, b) => b.status.appliedAtMs - a.status.appliedAtMs)
      .slice(0, HISTORY_TASKS_MAX);
    for (const task of tasks) {
      // The newest task of a version is deleted last.
      const newestMs = versions.get(task.specVersion)?.createdAtMs ?? -Infinity;
      if (task.createdAtMs > newestMs) versions.set(task.specVersion, task);
    }
  }
  const newest = [...versions.values()].sort((a, b) => b.specVersion - a.specVersion);
  return {
    ended: ended.map(taskRow),
    versions: newest.slice(0, HISTORY_VERSIONS_MAX).map(taskRow),
  };
}
