import type { ControlApi } from "@waggle/swarm-manager";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createEngineApi, type EngineApi } from "../../src/index.ts";
import { type Answer, call, type Engine, filters, openEngine } from "../support/engine.ts";
import { serviceRequest } from "../support/requests.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf, QUEEN } from "../support/swarm.ts";

/**
 * As a user wrote it for the first release: only the required methods, and lists without
 * selections.
 */
function basicApi(all: ControlApi): ControlApi {
  return {
    getCluster: () => all.getCluster(),
    updateCluster: (request) => all.updateCluster(request),
    listNodes: () => all.listNodes(),
    getNode: (id) => all.getNode(id),
    updateNode: (request) => all.updateNode(request),
    removeNode: (request) => all.removeNode(request),
    createService: (request) => all.createService(request),
    listServices: () => all.listServices(),
    getService: async (id) => {
      const { service, runningTasks, desiredTasks } = await all.getService(id);
      return { service, runningTasks, desiredTasks };
    },
    updateService: (request) => all.updateService(request),
    removeService: (request) => all.removeService(request),
    listTasks: () => all.listTasks(),
    getTask: (id) => all.getTask(id),
  };
}

let full: Engine;
let basic: EngineApi;

const ask = (method: string, path: string, body?: object): Promise<Answer> =>
  call(`${full.socketPath}2`, { method, path, body });

beforeAll(async () => {
  full = await openEngine();
  const { control, store } = full.swarm;
  const web = await control.createService({
    spec: serviceSpec("web", { labels: { tier: "front" } }),
  });
  const db = await control.createService({ spec: serviceSpec("db") });
  const outdated = { ...web.spec.task, forceUpdate: 1 };
  await addTasks(
    store,
    taskDraft("one", web.id, { service: { name: "web", labels: web.spec.labels } }),
    taskDraft("old", web.id, { specVersion: 0, spec: outdated, desiredState: "shutdown" }),
    taskDraft("two", db.id, { nodeId: QUEEN, service: { name: "db", labels: {} } }),
  );
  basic = createEngineApi({ ...full.ports, control: () => basicApi(control) });
  await basic.listen(`${full.socketPath}2`);
});

afterAll(async () => {
  await basic.close();
  await full.close();
});

const filtered = (path: string, each: Record<string, string>): string[] =>
  Object.entries(each).map(([key, value]) => `${path}?${filters({ [key]: [value] })}`);

test.each([
  "/info",
  "/services?status=true",
  "/services?limit=1",
  "/services/web",
  "/services/missing",
  ...filtered("/services", { name: "w", label: "tier=front", mode: "global" }),
  "/nodes/bee",
  `/nodes/${BEE.slice(0, 5)}`,
  ...filtered("/nodes", { id: BEE, name: "qu", role: "worker", label: "missing" }),
  `/tasks/web.1.${idOf("one")}`,
  ...filtered("/tasks", { service: "db", node: "queen", name: "db.1", label: "tier" }),
  ...filtered("/tasks", { "desired-state": "shutdown", "_up-to-date": "false" }),
  "/secrets",
  "/networks",
])("a control API with only the required methods answers %s like a full one", async (path) => {
  const { status, json } = await full.call("GET", path);
  expect(await ask("GET", path)).toEqual(expect.objectContaining({ status, json }));
});

test("creates and removes a service with a port, and refuses calls that need a missing method", async () => {
  const request = serviceRequest("new", { EndpointSpec: { Ports: [{ TargetPort: 80 }] } });
  expect((await ask("POST", "/services/create", request)).status).toBe(201);
  expect((await ask("GET", "/services/new")).status).toBe(200);
  expect((await ask("DELETE", "/services/new")).status).toBe(200);
  expect(await ask("POST", "/secrets/create", { Name: "a", Data: "eA==" })).toMatchObject({
    status: 501,
    json: { message: expect.stringMatching(/does not support secrets$/) as unknown },
  });
});
