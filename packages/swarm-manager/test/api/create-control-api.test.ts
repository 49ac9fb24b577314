import { expect, test } from "vitest";
import { ControlError } from "../../src/index.ts";
import { openControl, refused, rejection } from "../support/control.ts";
import { create } from "../support/open-store.ts";
import { managerNode, node, serviceSpec } from "../support/samples.ts";

test("nodes are shown with what only the managers know", async () => {
  const { store, api } = openControl();
  await create(store, managerNode("m1", 1), managerNode("m2", 2), node("n1"));
  const views = await api.listNodes();
  expect(views.map((view) => view.manager)).toEqual([
    { leader: true, learner: false, reachability: "reachable", address: "10.0.0.9:1" },
    { leader: false, learner: false, reachability: "unknown", address: "10.0.0.1:2377" },
    undefined,
  ]);
});

test.each([
  [new Error("no quorum"), "unavailable: this manager cannot read the swarm's state: no quorum"],
  [new ControlError("no-leader", "nobody"), "no-leader: nobody"],
])("reads are refused when the barrier fails: %s", async (reason, message) => {
  const { api } = openControl({ barrier: () => Promise.reject(reason) });
  expect(await refused(api.listTasks())).toBe(message);
});

test("writes are refused while the manager does not lead", async () => {
  const { store, api } = openControl();
  store.stopLeading();
  expect((await rejection(api.createService({ spec: serviceSpec() }))).code).toBe("no-leader");
});
