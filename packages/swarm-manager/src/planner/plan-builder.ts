import type { ObjectDraft, Service, SwarmObject, Task, View, Volume } from "@waggle/swarm-state";
import { CHANGES_PER_PLAN_MAX, REASONS_PER_PLAN_MAX } from "./limits.ts";
import type { Plan, PlannedChange, Reason, ScheduledRecheck } from "./planner.ts";

/** Whether a change may still be written. */
type Condition = (view: View) => boolean;

/** Collects the changes of one plan. */
export interface PlanBuilder {
  readonly nowMs: number;
  create(group: string, object: ObjectDraft<Task | Volume>, condition?: Condition): void;
  update(group: string, object: SwarmObject, condition?: Condition): void;
  /** An update that must be written before all others. */
  updateFirst(group: string, object: SwarmObject): void;
  delete(group: string, object: SwarmObject): void;
  /**
   * Makes the planner check the object again at `timeMs`. If called several times for one object,
   * the earliest time counts.
   */
  wakeAt(timeMs: number, object: Pick<ScheduledRecheck, "kind" | "id">): void;
  /**
   * Whether the plan's budget allows more changes. If not, the planner immediately continues with
   * `object` in a new plan.
   */
  hasBudgetFor(object: Pick<ScheduledRecheck, "kind" | "id">): boolean;
  addReason(objectId: string, text: string): void;
  build(): Plan;
}

export function createPlanBuilder(planner: string, nowMs: number): PlanBuilder {
  const first: PlannedChange[] = [];
  const changes: PlannedChange[] = [];
  const reasons: Reason[] = [];
  const wakes = new Map<string, ScheduledRecheck>();
  const wakeAt = (atMs: number, { kind, id }: Pick<ScheduledRecheck, "kind" | "id">): void => {
    const key = `${kind}/${id}`;
    if (atMs < (wakes.get(key)?.atMs ?? Infinity)) wakes.set(key, { kind, id, atMs });
  };
  return {
    nowMs,
    create(group, object, condition) {
      changes.push({ type: "create", group, object, ...(condition && { condition }) });
    },
    update(group, object, condition) {
      changes.push({ type: "update", group, object, condition });
    },
    updateFirst(group, object) {
      first.push({ type: "update", group, object });
    },
    delete(group, object) {
      changes.push({ type: "delete", group, object });
    },
    wakeAt,
    hasBudgetFor(object) {
      if (changes.length < CHANGES_PER_PLAN_MAX) return true;
      wakeAt(nowMs, object);
      return false;
    },
    addReason(objectId, text) {
      if (reasons.length < REASONS_PER_PLAN_MAX) {
        reasons.push({ objectId, planner, atMs: nowMs, text });
      }
    },
    build() {
      let wakeAtMs = Infinity;
      for (const { atMs } of wakes.values()) wakeAtMs = Math.min(wakeAtMs, atMs);
      return {
        changes: first.length > 0 ? [...first, ...changes] : changes,
        wakeAtMs: wakes.size > 0 ? wakeAtMs : undefined,
        wakes: [...wakes.values()],
        reasons,
      };
    },
  };
}

/**
 * A builder whose creations and updates are dropped unless `holds` is true when they are written.
 */
export function onlyIf(out: PlanBuilder, holds: Condition): PlanBuilder {
  const both = (own: Condition | undefined) => (view: View) => holds(view) && own?.(view) !== false;
  return {
    ...out,
    create: (group, object, condition) => out.create(group, object, both(condition)),
    update: (group, object, condition) => out.update(group, object, both(condition)),
  };
}

/** What planning the tasks of one service needs. */
export interface ServiceContext {
  readonly view: View;
  readonly service: Service;
  /** Returns a new object id. */
  readonly newId: () => string;
  readonly out: PlanBuilder;
}
