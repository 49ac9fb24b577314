import { afterEach, beforeEach, expect, test } from "vitest";
import type { TaskUsage } from "@waggle/swarm-state";
import type { EnginePorts, UsageJson } from "../../src/index.ts";
import { type Engine, openEngine } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf, QUEEN } from "../support/swarm.ts";

let engine: Engine;
let web: string;

beforeEach(async () => {
  engine = await openEngine({ now: () => 1_795_000_001_000 });
  web = (await engine.swarm.control.createService({ spec: serviceSpec("web") })).id;
  const ended = taskDraft("old", web, { desiredState: "shutdown", state: "shutdown" });
  const container = { containerId: "c", pid: 2, exitCode: 0 };
  await addTasks(
    engine.swarm.store,
    { ...ended, status: { ...ended.status, container } },
    taskDraft("a", web, { slot: 1 }),
    taskDraft("b", web, { slot: 2, nodeId: QUEEN }),
  );
});

afterEach(() => engine.close());

const point = (cpu: number) => ({ cpu, memoryBytes: cpu * 1000 });
const MEASURED: readonly TaskUsage[] = [
  { taskId: idOf("old"), current: null, history: [point(4), null, null] },
  { taskId: idOf("a"), current: point(0.1), history: [point(1)] },
  { taskId: idOf("b"), current: point(0.2), history: [null, point(2), point(2), point(2)] },
];

async function get(query: string, usage: EnginePorts["usage"] = () => Promise.resolve(MEASURED)) {
  Object.assign(engine.ports, { usage });
  const { status, json } = await engine.call("GET", `/usage${query}`);
  return { status, ...(json as UsageJson) };
}

test("adds up the tasks of a service, with the history of those that have ended", async () => {
  const { Services, Tasks } = await get("?history=1&service=web");
  expect(Services).toEqual([
    {
      ID: web,
      Name: "web",
      Stack: "",
      RunningTasks: 2,
      MeasuredTasks: 2,
      CPU: 0.3,
      MemoryBytes: 300,
      History: { CPU: [null, 6, 2, 3], MemoryBytes: [null, 6000, 2000, 3000] },
    },
  ]);
  expect(Tasks).toMatchObject([
    { Name: "web.1", Hostname: "bee", CPU: 0.1, History: { CPU: [1] } },
    { Name: "web.2", Hostname: "queen", CPU: 0.2 },
  ]);
});

test("names a node that does not answer, and believes no node about the tasks of another", async () => {
  const usage = await get("", ({ id }) =>
    id === BEE ? Promise.resolve(MEASURED) : Promise.reject(new Error("it does not answer")),
  );
  expect(usage).toMatchObject({
    Services: [{ RunningTasks: 2, MeasuredTasks: 1, CPU: 0.1 }],
    Tasks: [{ CPU: 0.1 }, { CPU: null, MemoryBytes: null }],
    Warnings: ["No measurements from node queen: it does not answer."],
  });
});

test("selects by node and by stack", async () => {
  expect((await get("?node=queen")).Tasks).toMatchObject([{ Name: "web.2" }]);
  expect((await get("?stack=shop")).Tasks).toEqual([]);
  expect((await get("?service=nosuch")).status).toBe(404);
});

test("refuses to measure too many tasks at once", async () => {
  for (let batch = 0; batch < 20; batch++) {
    const names = Array.from({ length: 100 }, (_, at) => `t${batch}x${at}x`);
    await addTasks(engine.swarm.store, ...names.map((name) => taskDraft(name, web)));
  }
  expect(await get("")).toMatchObject({
    status: 400,
    message: expect.stringContaining("select a stack, a service or a node") as string,
  });
});
