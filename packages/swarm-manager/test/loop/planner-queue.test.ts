import { describe, expect, it } from "vitest";
import { PlannerQueue } from "../../src/loop/planner-queue.ts";
import { createPlanners } from "../../src/planner/create-planners.ts";
import type { ChangedIds, Planner } from "../../src/planner/planner.ts";
import { createIds, FakeState, makeNode, makeService, makeTask } from "../planner/fixtures.ts";
import { queuePlanners } from "../planner/queued-planners.ts";

/** A service of so many tasks that run on ten nodes. */
function largeState(tasks: number): FakeState {
  const state = new FakeState(makeService("web", tasks));
  for (let at = 0; at < 10; at++) state.put(makeNode(`n${at}`));
  for (let at = 1; at <= tasks; at++) {
    state.put(makeTask(`old${String(at).padStart(6, "0")}`, at, { nodeId: `n${at % 10}` }));
  }
  return state;
}

const empty = { changes: [], wakeAtMs: undefined, reasons: [] };

/** What the planner is given until nothing is due. */
function takeAll(planner: Planner, state: FakeState, between: (round: number) => void) {
  const queue = new PlannerQueue(planner);
  state.onChange = (change) => queue.add({ index: 1, changes: [change], restored: false });
  const taken: (ChangedIds | undefined)[] = [];
  while (queue.dueAtMs() < Infinity) {
    taken.push(queue.take(state.nowMs, state));
    between(taken.length);
  }
  return taken;
}

describe("the first plan for a large state", () => {
  const probe = { name: "probe", plan: () => empty };

  it("is a single one, unless the planner reads it in parts", () => {
    const state = largeState(2_400);
    expect(takeAll(probe, state, () => undefined)).toEqual([undefined]);
    const portioned = { ...probe, portionsOf: ["node", "task"] as const };
    expect(takeAll(portioned, largeState(100), () => undefined)).toEqual([undefined]);
    const taken = takeAll(portioned, state, (round) => {
      if (round === 1) state.setState("old000001", "failed");
    });
    expect(taken.map((changed) => changed?.portion)).toEqual([
      { isFirst: true, isLast: false },
      { isFirst: false, isLast: false },
      { isFirst: false, isLast: true },
    ]);
    const tasks = taken.flatMap((changed) => [...changed!.tasks]);
    expect(new Set(tasks).size).toBe(2_400);
    expect(tasks.filter((id) => id === "old000001")).toHaveLength(2);
    expect(taken.flatMap((changed) => [...changed!.nodes])).toHaveLength(10);
  });

  it("finds the same work in parts as in the whole", () => {
    const state = largeState(6_000);
    for (let at = 1; at <= 10; at++) {
      state.setState(`old${String(at * 500).padStart(6, "0")}`, "failed");
    }
    state.put(makeTask("orphan", 1, { serviceId: "gone" }));
    state.put(makeTask("waiting", 6_001, { nodeId: "", state: "pending" }));
    state.put(makeService("web", 6_002));
    const planners = createPlanners({ newId: createIds() });
    queuePlanners(state, planners)();
    for (const planner of planners) expect(planner.plan(state, state.nowMs).changes).toEqual([]);
    expect(state.task("orphan").desiredState).toBe("remove");
    expect(state.task("waiting").status.state).toBe("assigned");
    expect(state.count("task")).toBe(6_000 + 2 + 10 + 1);
  });
});

it("creates and places thousands of tasks in several plans", () => {
  const state = new FakeState(makeNode("n1"), makeService("web", 12_000));
  const [orchestrator, , scheduler] = createPlanners({ newId: createIds() });
  const sizes = [orchestrator!, scheduler!].map((planner) => {
    const own: number[] = [];
    for (let isDone = false; !isDone;) {
      const plan = planner.plan(state, state.nowMs);
      state.apply(plan);
      own.push(plan.changes.length);
      isDone = plan.wakeAtMs === undefined;
    }
    return own;
  });
  expect(sizes).toEqual([Array<number>(12).fill(1_000), Array<number>(30).fill(400)]);
});

it.each([
  ["nothing else happens", 4_500],
  ["a plan is dropped", 4_500],
  ["it is scaled down", 500],
  ["it is scaled up", 5_200],
  ["it is removed", 0],
])("a large new service gets its tasks in small plans, also if %s", (event, wanted) => {
  const state = new FakeState(makeNode("n1"));
  const queue = new PlannerQueue(createPlanners({ newId: createIds() })[0]!);
  state.onChange = (change) => queue.add({ index: 1, changes: [change], restored: false });
  const nextPlan = () => {
    const changed = queue.take(state.nowMs, state);
    const plan = queue.planner.plan(state, state.nowMs, changed);
    queue.planned(plan, changed);
    return plan;
  };
  nextPlan();
  const web = makeService("web", 4_500);
  state.put(web);
  state.apply(nextPlan());
  expect(state.count("task")).toBe(400);

  state.put(makeService("small", 2));
  state.apply(nextPlan());
  expect(state.countBy("task", "service", "small")).toBe(2);

  if (event === "a plan is dropped") queue.recheckAt(state.nowMs, nextPlan().changes);
  else if (wanted === 0) {
    state.apply({
      ...empty,
      changes: [{ type: "delete", group: "", object: state.get("service", "web")! }],
    });
  } else if (wanted !== 4_500) state.put(makeService("web", wanted));
  while (queue.dueAtMs() < Infinity) state.apply(nextPlan());
  const live = [...state.tasksOfService("web")].filter((task) => task.desiredState === "running");
  expect([live.length, new Set(live.map(({ slot }) => slot)).size]).toEqual([wanted, wanted]);
});

it("replaces the tasks of many nodes that fail at once in small plans", () => {
  const nodes = Array.from({ length: 50 }, (_, at) => makeNode(`n${at}`));
  const state = new FakeState(makeService("web", 5_000), ...nodes);
  for (let at = 1; at <= 5_000; at++) {
    state.put(makeTask(`old${at}`, at, { nodeId: `n${at % 50}` }));
  }
  const planAll = queuePlanners(state, createPlanners({ newId: createIds() }));
  planAll();

  const [failed, others] = [nodes.slice(0, 30), nodes.slice(30).map(({ id }) => id)];
  for (const node of failed) state.put({ ...node, status: { ...node.status, state: "down" } });
  const created = planAll().map(
    ({ changes }) => changes.filter(({ type }) => type === "create").length,
  );
  expect(Math.max(...created)).toBeLessThanOrEqual(1_000);
  const live = [...state.tasksOfService("web")].filter((task) => task.desiredState !== "shutdown");
  expect(live).toHaveLength(5_000);
  expect(live.filter(({ nodeId }) => !others.includes(nodeId))).toEqual([]);
});
