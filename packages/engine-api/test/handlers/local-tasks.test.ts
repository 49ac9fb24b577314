import { afterEach, beforeEach, expect, test } from "vitest";
import type { InfoJson, LocalTaskJson, LocalTasksPort } from "../../src/index.ts";
import { type Engine, inactive, linesOf, openEngine } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { idOf } from "../support/swarm.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine();
  const { control, store } = engine.swarm;
  for (const name of ["web", "db"]) {
    const { id } = await control.createService({ spec: serviceSpec(name) });
    const service = { name, labels: {} };
    const drafts = [1, 2].map((slot) => taskDraft(`${name}${slot}`, id, { slot, service }));
    await addTasks(store, ...drafts);
  }
  const port: LocalTasksPort = {
    tasks: () => [...store.view().list("task")],
    taskLogs: ({ service, slot }) =>
      linesOf([
        { stream: "stdout", timestampMs: slot, text: Buffer.from(`${service.name}.${slot}`) },
      ]),
  };
  Object.assign(engine.ports, { localTasks: () => port });
  engine.hasControl = false;
});

afterEach(() => engine.close());

test("a worker lists its tasks without their specs, by service or by the start of an id", async () => {
  const list = async (query: string) =>
    (await engine.call("GET", `/swarm/local-tasks${query}`)).json as LocalTaskJson[];
  expect(await list("")).toHaveLength(4);
  expect((await list("?name=db")).map(({ ID }) => ID)).toEqual([idOf("db1"), idOf("db2")]);
  expect(await list("?name=")).toEqual([]);
  const [task] = await list("?name=web2");
  expect(task).toMatchObject({ ServiceName: "web", Slot: 2, Status: { State: "running" } });
  expect(task).not.toHaveProperty("Spec");
  expect((await engine.call("GET", "/tasks")).text).toContain("not a swarm manager");
});

test("a worker has the logs of its tasks", async () => {
  const logs = (name: string) => engine.call("GET", `/swarm/local-tasks/${name}/logs?stdout=1`);
  expect((await logs("web")).text.match(/\w+\.\d/g)).toEqual(["web.1", "web.2"]);
  expect(await logs("api")).toMatchObject({ status: 404 });
});

test("a node without a swarm has no tasks to list", async () => {
  Object.assign(engine.ports, { localTasks: () => undefined });
  engine.status = inactive;
  expect(await engine.call("GET", "/swarm/local-tasks")).toMatchObject({ status: 503 });
});

test("info has the time since which a node is alone, also as a warning for docker", async () => {
  const info = async () => (await engine.call("GET", "/info")).json as InfoJson;
  expect((await info()).Swarm).not.toHaveProperty("AloneSince");
  engine.status = { ...engine.status, aloneSinceMs: Date.UTC(2026, 10, 22, 12, 0, 0, 500) };
  const { Swarm: swarm, Warnings: warnings } = await info();
  expect(Date.parse(swarm.AloneSince!)).toBe(engine.status.aloneSinceMs);
  expect(warnings?.[0]).toContain("no manager with a quorum since 2026-11-22T12:00:00Z");
});
