import { afterEach, beforeEach, expect, test } from "vitest";
import { type Engine, openEngine } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf, QUEEN } from "../support/swarm.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine();
});

afterEach(() => engine.close());

test("shows which tasks would move where and why, and moves them", async () => {
  const { control, store } = engine.swarm;
  const { id } = await control.createService({ spec: serviceSpec("web") });
  await addTasks(store, taskDraft("a", id, { slot: 1 }), taskDraft("b", id, { slot: 2 }));
  const post = (body: unknown) => engine.call("POST", "/v1.50/services/rebalance", { body });
  const preview = await post({ Services: ["web"], DryRun: true });
  expect(preview.json).toEqual({
    Moves: [
      {
        Service: { ID: id, Name: "web" },
        TaskID: idOf("b"),
        Slot: 2,
        From: { ID: BEE, Hostname: "bee" },
        To: { ID: QUEEN, Hostname: "queen" },
        Reason: "bee has 2 tasks of the service, queen has 0",
      },
    ],
    Skipped: [],
    Complete: true,
  });
  expect((await control.getTask(idOf("b"))).mustMove).toBeUndefined();
  expect((await post({ Services: ["web"] })).json).toEqual(preview.json);
  expect((await control.getTask(idOf("b"))).mustMove).toBe(true);
  expect((await post({ Services: ["gone"] })).status).toBe(404);
  expect((await post({ Service: "web" })).status).toBe(400);
});
