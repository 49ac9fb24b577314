import type { Task } from "@waggle/swarm-state";
import type { PlanBuilder } from "../plan-builder.ts";

/** Limits the tasks that one plan handles. */
export class PlanBudget {
  readonly #out: PlanBuilder;
  #left: number;

  constructor(out: PlanBuilder, tasks: number) {
    this.#out = out;
    this.#left = tasks;
  }

  get left(): number {
    return this.#left;
  }

  /**
   * Whether budget is left for the task. If not, the planner immediately continues in a new plan.
   */
  isLeftFor(task: Task): boolean {
    if (this.#left > 0) return this.#out.hasBudgetFor(task);
    this.#out.wakeAt(this.#out.nowMs, task);
    return false;
  }

  use(): void {
    this.#left -= 1;
  }
}
