import type { SwarmStore } from "@waggle/swarm-state";
import { Ids } from "../../loop/planner-queue.ts";
import { Survey } from "../../loop/survey.ts";
import { UsageTable } from "../../planner/scheduler/usage-table.ts";

/**
 * Reads the resources that tasks use on each node, in portions. `pause` is awaited between them, so that the event loop
 * stays free. The result is that of the moment at which the promise resolves.
 */
export async function readUsage(
  store: Pick<SwarmStore, "view" | "subscribe">,
  pause: () => Promise<void> | undefined,
): Promise<UsageTable> {
  const table = new UsageTable();
  const view = store.view();
  const since = new Ids();
  // After a snapshot was restored, the changes are unknown.
  let isRestored = false as boolean;
  const unsubscribe = store.subscribe(({ changes, restored }) => {
    isRestored ||= restored;
    for (const { object } of changes)
      if (object.kind === "node" || object.kind === "task") since.add(object.kind, object.id);
  });
  try {
    const survey = new Survey(["node", "task"]);
    for (let isFirst = true; !survey.isDone; isFirst = false) {
      const portion = new Ids();
      survey.next(view, (kind, id) => portion.add(kind, id));
      const { nodes, tasks, services } = portion;
      table.update(view, { nodes, tasks, services, portion: { isFirst, isLast: survey.isDone } });
      await pause();
    }
    table.update(view, isRestored ? undefined : since);
    return table;
  } finally {
    unsubscribe();
  }
}
