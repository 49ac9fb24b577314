import type { ServiceMode, SwarmObject, View } from "@waggle/swarm-state";
import type { ScheduledRecheck } from "../planner/planner.ts";
import { SCAN_BATCH_OBJECTS_MAX } from "./limits.ts";

type Kind = ScheduledRecheck["kind"];

/**
 * Lists all objects of some kinds in batches. Objects that change in the meantime must be checked
 * separately.
 */
export class ObjectScan {
  #kinds: readonly Kind[];
  /** The last listed id of the first kind in `#kinds`. */
  #last = "";

  constructor(kinds: readonly Kind[]) {
    this.#kinds = kinds;
  }

  get isDone(): boolean {
    return this.#kinds.length === 0;
  }

  /** Adds the next batch: as many objects as a planner can read without blocking the event loop. */
  next(view: View, add: (kind: Kind, id: string) => void): void {
    let budget = SCAN_BATCH_OBJECTS_MAX;
    for (const kind of this.#kinds) {
      for (const object of view.list(kind, this.#last)) {
        if (budget <= 0) return;
        budget -= this.#weightOf(view, object);
        this.#last = object.id;
        add(kind, object.id);
      }
      this.#kinds = this.#kinds.slice(1);
      this.#last = "";
    }
  }

  /**
   * Estimates how many objects a planner reads for this one. A planner reads a service with all of
   * its tasks, and a node too, unless it gets the tasks themselves.
   */
  #weightOf(view: View, object: SwarmObject): number {
    if (object.kind === "service") return 1 + replicasOf(view, object.spec.mode);
    if (object.kind === "task" || this.#kinds.includes("task")) return 1;
    return weightOfNode(view);
  }
}

/** The number of objects in an average node with its tasks. */
export function weightOfNode(view: View): number {
  return 1 + view.count("task") / Math.max(1, view.count("node"));
}

function replicasOf(view: View, mode: ServiceMode): number {
  switch (mode.type) {
    case "replicated":
      return mode.replicas;
    case "replicated-job":
      return mode.totalCompletions;
    case "global":
    case "global-job":
      return view.count("node");
  }
}

/** Whether a planner can read the whole state without blocking the event loop. */
export function isSmall(view: View): boolean {
  const kinds: readonly Kind[] = ["service", "node", "task"];
  return kinds.reduce((sum, kind) => sum + view.count(kind), 0) <= SCAN_BATCH_OBJECTS_MAX;
}
