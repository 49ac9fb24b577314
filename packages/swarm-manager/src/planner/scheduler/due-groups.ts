import type { Task, View } from "@waggle/swarm-state";
import { GROUPS_PER_PLAN_MAX } from "../limits.ts";
import type { PlanBuilder } from "../plan-builder.ts";
import type { ChangedIds } from "../planner.ts";
import type { WaitingGroup } from "./waiting-group.ts";

/**
 * Selects the waiting groups for each plan. Every change makes all of them due; if there are too
 * many for one plan, they are served round-robin.
 */
export class DueGroups {
  /**
   * The groups left over from the last plan. They come first in the next plan, so that groups that
   * never fit do not keep it from reaching others.
   */
  #rest: readonly WaitingGroup[] = [];
  /** The task for which the next plan was requested. */
  #woken: Task | undefined;

  /** Those of `groups` that this plan tries, in their order. Requests another plan for the rest. */
  take(
    groups: readonly WaitingGroup[],
    { view, out }: { readonly view: View; readonly out: PlanBuilder },
    changed: ChangedIds | undefined,
  ): readonly WaitingGroup[] {
    const present = new Set(groups);
    const rest = this.#rest.filter((group) => present.has(group));
    const due = this.#isOnlyWoken(view, changed) ? rest : [...new Set([...rest, ...groups])];
    this.#rest = due.splice(GROUPS_PER_PLAN_MAX);
    this.#woken = this.#rest[0]?.oldest();
    if (this.#woken !== undefined) out.wakeAt(out.nowMs, this.#woken);
    return groups.filter((group) => due.includes(group));
  }

  #isOnlyWoken(view: View, changed: ChangedIds | undefined): boolean {
    if (changed === undefined || this.#woken === undefined) return false;
    const { tasks, nodes, services, hasVolumes = false, portion } = changed;
    if (tasks.size > 1 || nodes.size > 0 || services.size > 0 || hasVolumes || portion) {
      return false;
    }
    const [id = ""] = tasks;
    return view.get("task", id) === this.#woken;
  }
}
