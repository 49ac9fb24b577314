import type { Assignments, Dependency } from "@waggle/swarm-state";
import type { AgentClock } from "../clock.ts";
import type { FileContents } from "../executor.ts";
import { FileContentStore } from "./file-contents.ts";
import { createNetworkTracker } from "./network-tracker.ts";
import type { NetworkTrackerOptions } from "./network-tracker.ts";

/** What the node's tasks need besides their specs. Managers send it together with the tasks. */
export interface Dependencies {
  readonly files: FileContents;
  /** Call it before the tasks of the same message are started. */
  apply(assignments: Assignments): void;
  /** Call it after a task was removed from the node. */
  taskRemoved(): void;
}

export function createDependencies(
  options: NetworkTrackerOptions & { readonly clock: AgentClock },
): Dependencies {
  const files = new FileContentStore(options.clock);
  const networks = createNetworkTracker(options);
  return {
    files,
    apply: (assignments) => {
      const complete = assignments.mode === "complete";
      const removed = complete ? [] : (assignments.removedDependencies ?? []);
      const dependencies = assignments.dependencies ?? [];
      if (complete) files.clear();
      for (const key of removed) {
        const [kind, id = ""] = key.split("/");
        if (kind === "secret" || kind === "config") files.remove(kind, id);
      }
      for (const item of dependencies) if (isFile(item)) files.put(item);
      const sites = dependencies.filter((item) => item.kind === "site");
      networks.apply({
        complete,
        changed: dependencies.filter((item) => !isFile(item) && item.kind !== "site"),
        ...(sites.length > 0 && { sites }),
        removed: removed.filter((key) => !/^(?:secret|config)\//.test(key)),
      });
    },
    taskRemoved: () => networks.taskRemoved(),
  };
}

function isFile(item: Dependency): item is Extract<Dependency, { kind: "secret" | "config" }> {
  return item.kind === "secret" || item.kind === "config";
}
