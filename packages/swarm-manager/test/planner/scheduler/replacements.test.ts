import { expect, it } from "vitest";
import { createScheduler } from "../../../src/planner/scheduler/scheduler.ts";
import { FakeState, makeNode, makeService, makeTask, taskSpec } from "../fixtures.ts";

it.each([
  { spread: [], slots: [1] },
  { spread: [], slots: [2] },
  { spread: [], slots: [1, 2] },
  { spread: ["node.labels.zone"], slots: [2] },
])("replicas stay apart when slots $slots start first, with the spread $spread", (update) => {
  const spec = { ...taskSpec, placement: { ...taskSpec.placement, spread: update.spread } };
  const updateStatus = {
    state: "updating",
    startedAtMs: 0,
    completedAtMs: undefined,
    message: "",
  } as const;
  const state = new FakeState(makeService("web", 2, { task: spec }, { updateStatus }));
  for (const slot of [1, 2]) {
    const node = makeNode(`n${slot}`);
    state.put({ ...node, spec: { ...node.spec, labels: { zone: node.id } } });
    state.put(makeTask(`old${slot}`, slot, { nodeId: node.id }));
  }
  for (const slot of update.slots) {
    state.put(makeTask(`new${slot}`, slot, { spec, nodeId: "", state: "new" }));
  }
  state.run(createScheduler());
  const staying = [1, 2].map((slot) => (update.slots.includes(slot) ? `new${slot}` : `old${slot}`));
  expect(staying.map((id) => state.task(id).nodeId).sort()).toEqual(["n1", "n2"]);
});
