import { expect } from "vitest";
import { PlannerQueue } from "../../src/loop/planner-queue.ts";
import type { Plan, Planner } from "../../src/planner/planner.ts";
import type { FakeState } from "./fixtures.ts";

/**
 * Lets the planners follow the state through their queues, as the loop does. Returns a function
 * that runs each due planner once, and returns their plans.
 */
export function stepPlanners(state: FakeState, planners: readonly Planner[]): () => Plan[] {
  const queues = planners.map((planner) => new PlannerQueue(planner));
  state.onChange = (change) => {
    for (const queue of queues) queue.add({ index: 1, changes: [change], restored: false });
  };
  return () =>
    queues
      .filter((queue) => queue.dueAtMs() <= state.nowMs)
      .map((queue) => {
        const changed = queue.take(state.nowMs, state);
        const plan = queue.planner.plan(state, state.nowMs, changed);
        queue.planned(plan, changed);
        state.apply(plan);
        return plan;
      });
}

/** Repeats the step until nothing is due. Returns all plans. */
export function untilNothingIsDue(step: () => Plan[]): Plan[] {
  const plans: Plan[] = [];
  for (let round = 0, next = step(); next.length > 0; round++, next = step()) {
    expect(round).toBeLessThan(30);
    plans.push(...next);
  }
  return plans;
}

/** As {@link stepPlanners}, but the function runs the planners until nothing is due. */
export function queuePlanners(state: FakeState, planners: readonly Planner[]): () => Plan[] {
  const step = stepPlanners(state, planners);
  return () => untilNothingIsDue(step);
}
