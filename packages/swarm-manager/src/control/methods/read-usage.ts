import type { SwarmStore } from "@waggle/swarm-state";
import { Survey } from "../../loop/survey.ts";
import type { ChangedIds } from "../../planner/planner.ts";
import { UsageTable } from "../../planner/scheduler/usage-table.ts";

/** Ids of changed objects by kind. */
class Ids implements ChangedIds {
  readonly services = new Set<string>();
  readonly nodes = new Set<string>();
  readonly tasks = new Set<string>();
  /** Whether a snapshot was restored, after which the changes are unknown. */
  isRestored = false;

  add(kind: string, id: string): void {
    if (kind === "node") this.nodes.add(id);
    if (kind === "task") this.tasks.add(id);
  }
}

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
  const unsubscribe = store.subscribe(({ changes, restored }) => {
    since.isRestored ||= restored;
    for (const { object } of changes) since.add(object.kind, object.id);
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
    table.update(view, since.isRestored ? undefined : since);
    return table;
  } finally {
    unsubscribe();
  }
}
