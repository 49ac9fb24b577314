import { COMPOSE_LABEL } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { createOrchestrator } from "../../../src/planner/orchestrator/orchestrator.ts";
import { createUpdater } from "../../../src/planner/updater/updater.ts";
import { createIds, FakeState, makeNode, makeService, makeTask, taskSpec } from "../fixtures.ts";

test.each([
  { node: "ready", old: "running", successor: "ready" },
  { node: "down", old: "shutdown", successor: "running" },
] as const)(
  "an update of a Compose service wants one task to run, if the old one's node is $node",
  ({ node, old, successor }) => {
    const status = { ...makeNode("n1").status, state: node };
    const spec = { task: { ...taskSpec, forceUpdate: 1 }, labels: { [COMPOSE_LABEL]: "true" } };
    const state = new FakeState(
      makeNode("n1", { status, outage: { atMs: 0, message: "", isHeld: true } }),
      makeService("web", 1, spec, { specVersion: 2 }),
      makeTask("old", 1),
    );
    state.run(createUpdater({ newId: createIds() }));
    expect(["old", "t000001"].map((id) => state.task(id).desiredState)).toEqual([old, successor]);
  },
);

// A restored state can be older than the start of a task.
test("a waiting task that runs already does not wait for itself to stop", () => {
  const task = { ...makeTask("early", 1), desiredState: "ready" } as const;
  const state = new FakeState(makeNode("n1"), makeService("web", 1), task);
  state.run(createOrchestrator({ newId: createIds() }));
  expect(state.task("early")).toMatchObject({
    desiredState: "running",
    status: { state: "running" },
  });
});
