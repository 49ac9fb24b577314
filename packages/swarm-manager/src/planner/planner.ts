import type { ObjectDraft, SwarmObject, Task, View, Volume } from "@waggle/swarm-state";

/**
 * A change that a planner wants to write. Consecutive changes with the same `group` are written in
 * one transaction or not at all. If one of their objects has changed since the planner read it, the
 * group is dropped and planned again.
 */
export type PlannedChange =
  | {
      readonly type: "create";
      readonly group: string;
      readonly object: ObjectDraft<Task | Volume>;
      readonly condition?: ((view: View) => boolean) | undefined;
    }
  | {
      readonly type: "update" | "delete";
      readonly group: string;
      /** `object.version` is the version that the planner read. */
      readonly object: SwarmObject;
      /**
       * Called before the change is written, with a view that includes all earlier changes. If it
       * returns false, the group is dropped.
       */
      readonly condition?: ((view: View) => boolean) | undefined;
    };

/** Why a planner changed an object, or why it could not. */
export interface Reason {
  /** Id of the task, service or node. */
  readonly objectId: string;
  readonly planner: string;
  readonly atMs: number;
  readonly text: string;
}

/** An object to check again at a time (Unix milliseconds), even if it does not change. */
export interface ScheduledRecheck {
  readonly kind: "service" | "node" | "task";
  readonly id: string;
  readonly atMs: number;
}

/** The result of a planner. No `changes` means that the state is as it should be. */
export interface Plan {
  readonly changes: readonly PlannedChange[];
  /** When to call the planner again (Unix milliseconds), even if nothing changes until then. */
  readonly wakeAtMs: number | undefined;
  /**
   * The objects to check then; `wakeAtMs` is the earliest of their times. Absent: the whole state.
   */
  readonly wakes?: readonly ScheduledRecheck[];
  /** At most `REASONS_PER_PLAN_MAX`. */
  readonly reasons: readonly Reason[];
}

/**
 * Ids of the objects that a planner has to check: those that changed or were deleted since its last
 * call, and those that it asked to check again.
 */
export interface ChangedIds {
  /**
   * Includes services of deleted tasks, unless the planner has already seen that the task was no
   * longer needed and had ended.
   */
  readonly services: ReadonlySet<string>;
  /**
   * Those of `services` that are included because of deleted tasks. Absent: any of them may have
   * lost tasks.
   */
  readonly servicesOfDeletedTasks?: ReadonlySet<string>;
  /** Those of `services` that the planner asked to check again. Absent: any of them. */
  readonly wokenServices?: ReadonlySet<string>;
  /** Includes the nodes of deleted tasks. */
  readonly nodes: ReadonlySet<string>;
  readonly tasks: ReadonlySet<string>;
  /** Whether a volume has changed, or a stack, whose coming services may share one. Default: no. */
  readonly hasVolumes?: boolean;
  /** Present while the whole state is read in batches; see {@link Planner.portionsOf}. */
  readonly portion?: { readonly isFirst: boolean; readonly isLast: boolean };
}

/**
 * Computes changes from a committed state. It uses no clock and no randomness, and keeps only
 * caches of what follows from the state. For a state that already includes its changes it plans
 * nothing, unless it left a part to its next plan and asked to be called for it. Without `changed`
 * it checks the whole state. With `changed` it may check only what these objects affect; its
 * `wakeAtMs` then applies only to them.
 */
export interface Planner {
  readonly name: string;
  /**
   * The kinds of objects that the planner must see to know the whole state. If given, a large state
   * is read in batches, so that it does not block the event loop: the planner is called with some
   * of these objects at a time, as if they had changed.
   */
  readonly portionsOf?: readonly ScheduledRecheck["kind"][];
  /**
   * Whether the planner reads the tasks of each changed node. If many nodes change together, it
   * then gets a few of them at a time. Default: it gets all of them in its next call.
   */
  readonly readsTasksOfNodes?: boolean;
  plan(view: View, nowMs: number, changed?: ChangedIds): Plan;
  /**
   * Gets the changes of another planner before they are written, and returns them with what this
   * planner would change in the new objects. That saves a write for each of them. `changed` has
   * what changed since the last call of `plan`, and the next call gets it again. A loop need not
   * call this.
   */
  amend?(
    view: View,
    nowMs: number,
    changed: ChangedIds,
    changes: readonly PlannedChange[],
  ): readonly PlannedChange[];
}
