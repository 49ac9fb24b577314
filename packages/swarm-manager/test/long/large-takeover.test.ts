import { expect, test } from "vitest";
import { createPlanners } from "../../src/planner/create-planners.ts";
import { COUNTED_TASKS_PER_PLAN_MAX } from "../../src/planner/limits.ts";
import type { Planner } from "../../src/planner/planner.ts";
import { groupReplicas, isPresent } from "../../src/planner/replicas.ts";
import {
  createIds,
  createRandom,
  FakeState,
  makeCluster,
  makeNode,
  makeService,
  makeTask,
  taskSpec,
} from "../planner/fixtures.ts";
import { stepPlanners, untilNothingIsDue } from "../planner/queued-planners.ts";

const NODES = 20;
const neverRestarted = {
  ...taskSpec,
  restart: { ...taskSpec.restart, condition: "none" as const },
};

function filled(replicas: number, spec = taskSpec): FakeState {
  const state = new FakeState(makeCluster(5), makeService("web", replicas, { task: spec }));
  for (let n = 0; n < NODES; n++) state.put(makeNode(`n${n}`));
  for (let slot = 1; slot <= replicas; slot++) {
    state.put(makeTask(`old${slot}`, slot, { nodeId: `n${slot % NODES}`, spec }));
  }
  return state;
}

/** Starts new planners. `settle` returns the most objects that one plan has read. */
function electLeader(state: FakeState): { step: () => unknown; settle: () => number } {
  let reads = 0;
  let most = 0;
  state.watchReads(() => (reads += 1));
  const watched = createPlanners({ newId: createIds() }).map((planner): Planner => ({
    ...planner,
    plan: (...request) => {
      reads = 0;
      const plan = planner.plan(...request);
      most = Math.max(most, reads);
      return plan;
    },
  }));
  const step = stepPlanners(state, watched);
  const settle = (): number => {
    most = 0;
    untilNothingIsDue(step);
    return most;
  };
  return { step, settle };
}

function presentReplicas(state: FakeState): number {
  const service = state.get("service", "web")!;
  return groupReplicas(service, state.tasksOfService("web")).filter(isPresent).length;
}

test.each([0, 3, -3])("a new leader reads a large service in parts (%i replicas more)", (more) => {
  const replicas = 12 * COUNTED_TASKS_PER_PLAN_MAX;
  const state = filled(replicas);
  state.put(makeService("web", replicas + more));
  const { settle } = electLeader(state);
  expect(settle()).toBeLessThan(replicas);
  expect(presentReplicas(state)).toBe(replicas + more);

  state.put(makeService("web", replicas + more - 1));
  expect(settle()).toBeLessThan(100);
  expect(presentReplicas(state)).toBe(replicas + more - 1);
});

test.each(Array.from({ length: 20 }, (_, seed) => seed))(
  "changes before and while it is read leave nothing undone (seed %i)",
  (seed) => {
    const random = createRandom(seed);
    const below = (count: number): number => Math.floor(random() * count);
    const size = 2 * COUNTED_TASKS_PER_PLAN_MAX + 50;
    const spec = seed % 3 === 0 ? neverRestarted : taskSpec;
    const state = filled(size, spec);
    let wanted = size;
    const disturb = (): void => {
      const task = state.get("task", `old${1 + below(size)}`);
      if (task === undefined) return;
      const changes = [
        () => state.put(makeService("web", (wanted += below(7) - 3), { task: spec })),
        () => state.setState(task.id, "failed"),
        () => state.remove(task.id),
        () => state.put({ ...task, desiredState: "shutdown" }),
        () => state.put({ ...task, id: `again-${task.id}` }),
      ];
      changes[below(changes.length)]!();
    };
    // The old leader had begun to scale down.
    if (seed % 2 === 0) {
      state.put({ ...state.task(`old${1 + below(size)}`), desiredState: "remove" });
    }
    for (let count = below(3); count > 0; count--) disturb();
    const { step, settle } = electLeader(state);
    for (let round = 0; round < 5; round++) {
      step();
      if (random() < 0.5) disturb();
    }
    settle();
    expect(presentReplicas(state)).toBe(wanted);
    for (const planner of createPlanners({ newId: createIds("other") })) {
      expect(planner.plan(state, state.nowMs).changes, planner.name).toEqual([]);
    }
  },
);
