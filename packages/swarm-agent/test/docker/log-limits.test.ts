import type { LogDriver } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import type { EngineClient } from "../../src/docker/engine/client.ts";
import { LogLimits } from "../../src/docker/logs/log-limits.ts";
import { testTask } from "../support/tasks.ts";

const LIMIT = { "max-size": "10m", "max-file": "3" };
const json = (options = {}): LogDriver => ({ name: "json-file", options });
const journald: LogDriver = { name: "journald", options: {} };

function setup(defaults: LogDriver) {
  const engine = { defaults, disconnects: 0, calls: [] as string[] };
  const call = (method: string): Promise<unknown> => {
    engine.calls.push(method);
    const LogConfig = { Type: engine.defaults.name, Config: engine.defaults.options };
    return Promise.resolve({ HostConfig: { LogConfig } });
  };
  const watch = { disconnects: () => engine.disconnects };
  const limits = new LogLimits({ call } as unknown as EngineClient, watch, "node");
  const driverFor = async (logDriver?: LogDriver, follows = "true") => {
    const task = testTask({ service: { name: "web", labels: { "waggle.compose": follows } } });
    return (await limits.apply({ ...task, spec: { ...task.spec, logDriver } })).spec.logDriver;
  };
  return { engine, driverFor };
}

test.each([
  [json(), undefined, json(LIMIT)],
  [json(), { name: "", options: { tag: "a" } }, json({ ...LIMIT, tag: "a" })],
  [json({ "max-file": "7" }), undefined, json({ ...LIMIT, "max-file": "7" })],
  [journald, json(), json(LIMIT)],
  [json({ "max-size": "1g" }), undefined, undefined],
  [json({ "max-size": "1g" }), json(), json()],
  [json(), json({ "max-size": "1g" }), json({ "max-size": "1g" })],
  [journald, undefined, undefined],
  [json(), journald, journald],
])("the Engine's %j and the service's %j give %j", async (defaults, own, result) => {
  expect(await setup(defaults).driverFor(own)).toEqual(result);
});

test("a service of Docker's API gets no limit", async () => {
  expect(await setup(json()).driverFor(undefined, "false")).toBeUndefined();
});

test("the Engine's options are read once, and again after its restart", async () => {
  const { engine, driverFor } = setup(json());
  await Promise.all([driverFor(), driverFor()]);
  expect(engine.calls).toEqual(["DELETE", "POST", "GET", "DELETE"]);
  engine.defaults = json({ "max-size": "1g" });
  engine.disconnects += 1;
  expect(await driverFor()).toBeUndefined();
});
