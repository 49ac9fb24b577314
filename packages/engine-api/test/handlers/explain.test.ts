import { afterEach, beforeEach, expect, test } from "vitest";
import { type Engine, openEngine } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf, QUEEN } from "../support/swarm.ts";

let engine: Engine;
let web: string;

beforeEach(async () => {
  engine = await openEngine();
  const { control, store } = engine.swarm;
  ({ id: web } = await control.createService({ spec: serviceSpec("web") }));
  await addTasks(store, taskDraft("a", web, { slot: 1 }), taskDraft("b", web, { slot: 2 }));
});

afterEach(() => engine.close());

const plan = (body: unknown) => engine.call("POST", "/swarm/plan", { body });

test("explains services, tasks and nodes, and escapes what a terminal would interpret", async () => {
  await engine.swarm.store.update((tx) => {
    const task = tx.get("task", idOf("a"))!;
    tx.update({
      ...task,
      status: { ...task.status, state: "rejected", error: "no\n\u001b[2Jway" },
    });
  });
  expect((await engine.call("GET", "/tasks/a0/explain")).json).toEqual({
    Kind: "task",
    ID: idOf("a"),
    Name: "web.1",
    Summary: "State rejected on bee, desired state running.",
    Findings: [
      {
        Cause: "rejected",
        Severity: "problem",
        Text: String.raw`Node bee could not start it: no\n\x1b[2Jway`,
        Details: [],
        Advice: [],
        Time: expect.stringMatching(/Z$/) as unknown,
        Related: [{ Kind: "node", ID: BEE, Name: "bee" }],
      },
    ],
  });
  expect((await engine.call("GET", "/services/web/explain")).json).toMatchObject({ ID: web });
  expect((await engine.call("GET", "/nodes/bee/explain")).json).toMatchObject({ Findings: [] });
  expect((await engine.call("GET", "/nodes/gone/explain")).status).toBe(404);
});

test("explains the newest task of a replica by the name that `docker service ps` shows", async () => {
  await addTasks(engine.swarm.store, taskDraft("c", web, { slot: 2 }));
  expect((await engine.call("GET", "/tasks/web.2/explain")).json).toMatchObject({ ID: idOf("c") });
  expect((await engine.call("GET", "/tasks/web.3/explain")).status).toBe(404);
});

test("plans a drain, a scale and a restart without a change", async () => {
  const { index } = engine.swarm.store.view();
  const service = { ID: web, Name: "web" };
  expect((await plan({ Action: "drain", Node: "bee" })).json).toMatchObject({
    Counts: { Start: 2, Stop: 2, Pending: 0 },
    Start: [{ Service: service, Name: "web.1", Node: { ID: QUEEN, Hostname: "queen" } }, {}],
    Stop: [{ TaskID: idOf("a"), Node: { ID: BEE }, Reason: "node drained" }, {}],
    Complete: true,
  });
  expect((await plan({ Action: "scale", Service: "web", Replicas: 0 })).json).toMatchObject({
    Summary: "0 tasks would start, 2 would stop.",
  });
  expect((await plan({ Action: "restart", Service: "web" })).json).toMatchObject({
    Summary: "2 tasks would start, 2 would stop.",
  });
  expect(engine.swarm.store.view().index).toBe(index);
});

test.each([
  [{ Action: "remove", Service: "web" }, 400, "Action must be one of"],
  [{ Action: "scale", Service: "web" }, 400, "needs exactly these fields: Service, Replicas"],
  [{ Action: "drain", Node: "bee", Replicas: 1 }, 400, "needs exactly these fields: Node"],
  [{ Action: "rollback", Service: "web" }, 400, "does not have a previous spec"],
  [{ Action: "restart", Service: "gone" }, 404, "not found"],
])("refuses the plan %j", async (body, status, message) => {
  expect(await plan(body)).toMatchObject({
    status,
    json: { message: expect.stringContaining(message) as unknown },
  });
});
