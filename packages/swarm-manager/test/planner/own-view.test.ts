import type { ObjectKind, View } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import {
  createOrchestrator,
  createReaper,
  createScheduler,
  createUpdater,
} from "../../src/index.ts";
import { createIds, FakeState, makeNode, makeService, makeTask } from "./fixtures.ts";

/**
 * Has only the members that `View` had in the first release, and knows only its kinds of objects.
 */
function firstViewOf(state: View): View {
  const known = <K extends ObjectKind>(kind: K): K => {
    if (["cluster", "node", "service", "task"].includes(kind)) return kind;
    throw new Error(`no table for ${kind}`);
  };
  const view: Partial<View> = {
    index: state.index,
    get: (kind, id) => state.get(known(kind), id),
    list: (kind) => state.list(known(kind)),
    count: (kind) => state.count(known(kind)),
    byName: (kind, name) => state.byName(known(kind), name),
    tasksOfService: (id) => state.tasksOfService(id),
    tasksOfNode: (id) => state.tasksOfNode(id),
    tasksOfSlot: (id, slot) => state.tasksOfSlot(id, slot),
  };
  return view as View;
}

test.each([
  ["orchestrator", () => createOrchestrator({ newId: createIds() })],
  ["updater", () => createUpdater({ newId: createIds() })],
  ["scheduler", createScheduler],
  ["reaper", createReaper],
])("the %s plans the same for a view of the first release", (_name, create) => {
  const { task } = makeService("web", 3).spec;
  const state = new FakeState(
    makeNode("n1"),
    makeService("web", 3),
    makeTask("waits", 1, { state: "pending", nodeId: "" }),
    makeTask("old", 2, { nodeId: "n1", specVersion: 0, spec: { ...task, forceUpdate: 7 } }),
    makeTask("ended", 4, { state: "shutdown", nodeId: "n1", desiredState: "remove" }),
  );
  const plan = create().plan(state, 0);
  expect(plan.changes).not.toEqual([]);
  expect(create().plan(firstViewOf(state), 0)).toEqual(plan);
});
