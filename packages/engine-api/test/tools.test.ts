// Requests of the tools in docs/SERVICES.md, and the fields that they read.
// `engine/network-names.test.ts` has those for containers.
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Answer, type Engine, filters, openEngine } from "./support/engine.ts";
import { addTasks, taskDraft } from "./support/samples.ts";
import { BEE, QUEEN } from "./support/swarm.ts";

/** Portainer's form puts the networks beside the task, and leaves fields of its own in mounts. */
const ofPortainer = {
  Name: "web",
  Labels: { "com.docker.stack.namespace": "shop", "swarm.cronjob.enable": "true" },
  Mode: { Replicated: { Replicas: 1 } },
  Networks: [{ Target: "front" }],
  EndpointSpec: { Ports: [{ Protocol: "tcp", PublishMode: "ingress", TargetPort: 80 }] },
  UpdateConfig: { Parallelism: 0, Delay: 0, FailureAction: "pause", Order: "stop-first" },
  TaskTemplate: {
    ContainerSpec: {
      Image: "nginx:latest",
      Mounts: [{ Type: "bind", Source: "/srv", Target: "/srv", ReadOnly: false, Id: "row" }],
    },
    Resources: { Limits: {}, Reservations: {} },
    RestartPolicy: { Condition: "any", Delay: 5e9, MaxAttempts: 0, Window: 0 },
  },
};

/** Swarmpit sends null for all that is not set. */
const ofSwarmpit = {
  Name: "db",
  Mode: { Replicated: { Replicas: null } },
  EndpointSpec: { Ports: [] },
  RollbackConfig: { Parallelism: null, Delay: null, Order: null, FailureAction: null },
  TaskTemplate: {
    ContainerSpec: {
      Image: "redis:7",
      Command: null,
      Isolation: null,
      TTY: null,
      Healthcheck: null,
    },
    LogDriver: { Name: "json-file", Options: {} },
    Resources: { Limits: { NanoCPUs: null, MemoryBytes: null } },
    Placement: { Constraints: [], MaxReplicas: null },
    ForceUpdate: null,
    Networks: [{ Target: "front", Aliases: null }],
  },
};

let engine: Engine;

async function post(path: string, body: object): Promise<Answer> {
  const answer = await engine.call("POST", path, { body });
  expect(answer.status, answer.text).toBeLessThan(300);
  return answer;
}

beforeAll(async () => {
  engine = await openEngine();
  const IPAM = { Driver: "default", Config: [] };
  await post("/networks/create", { Name: "front", Driver: "overlay", CheckDuplicate: true, IPAM });
  await post("/configs/create", { Name: "site", Labels: { caddy: "" }, Data: "eA==" });
  await post("/v1.44/services/create", ofSwarmpit);
  const { ID } = (await post("/services/create", ofPortainer)).json as { ID: string };
  const { spec } = (await engine.swarm.control.getService(ID)).service;
  const addresses = [{ networkId: spec.task.networks![0]!.networkId, address: "10.0.0.9" }];
  const service = { name: "web", labels: spec.labels };
  await addTasks(engine.swarm.store, taskDraft("one", ID, { service, addresses }));
});

afterAll(() => engine.close());

const some = expect.any(String) as unknown;
const ofStack = filters({ label: ["com.docker.stack.namespace=shop"] });
const web = { Spec: { Name: "web" } };

test.each([
  [
    "Portainer",
    "/v1.37/info",
    { Name: "queen", Swarm: { NodeID: QUEEN, ControlAvailable: true, Cluster: { ID: some } } },
  ],
  ["Portainer's agent", `/nodes/${QUEEN}`, { ManagerStatus: { Leader: true } }],
  ["Portainer's agent", `/services?${ofStack}`, [web]],
  ["Swarmpit", `/tasks?${ofStack}`, [{ NodeID: BEE, Slot: 1 }]],
  ["Swarmpit", `/tasks?${filters({ node: [BEE], "desired-state": ["running"] })}`, [{ Slot: 1 }]],
  ["Swarmpit", "/services/db", { Spec: { TaskTemplate: { ForceUpdate: 0 } } }],
  ["swarm-cronjob", `/services?${filters({ label: { "swarm.cronjob.enable": true } })}`, [web]],
  ["Shepherd", "/version", { Version: some }],
  ["caddy-docker-proxy", "/info", { Swarm: { LocalNodeState: "active" } }],
  ["caddy-docker-proxy", "/configs", [{ Spec: { Labels: { caddy: "" }, Data: "eA==" } }]],
  ["caddy-docker-proxy", "/networks/ingress", { Ingress: true, Scope: "swarm", Driver: "overlay" }],
  [
    "caddy-docker-proxy",
    `/tasks?${filters({ service: { web: true }, "desired-state": { running: true } })}`,
    [
      {
        NetworksAttachments: [{ Network: { Spec: { Name: "front" } }, Addresses: ["10.0.0.9/24"] }],
      },
    ],
  ],
])("%s reads %s", async (_tool, path, expected) => {
  expect((await engine.call("GET", path)).json).toMatchObject(expected);
});

interface ServiceJson {
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly TaskTemplate: object };
  readonly PreviousSpec?: object;
  readonly RollbackSpec?: object;
}

const inspect = async (): Promise<ServiceJson> =>
  (await engine.call("GET", "/services/db?insertDefaults=true")).json as ServiceJson;

async function update(task: object, query = ""): Promise<ServiceJson> {
  const { Spec, Version } = await inspect();
  const path = `/services/db/update?version=${Version.Index}&registryAuthFrom=spec${query}`;
  await post(path, { ...Spec, TaskTemplate: { ...Spec.TaskTemplate, ...task } });
  return inspect();
}

test("Shepherd sees in PreviousSpec whether its update changed something, and a rollback undoes the last change", async () => {
  const first = await update({});
  expect(first.PreviousSpec).toEqual(first.Spec);
  expect((await update({}, "&rollback=previous")).Spec).toEqual(first.Spec);
  const forced = await update({ ForceUpdate: first.Version.Index });
  expect([forced.PreviousSpec, forced.RollbackSpec]).toEqual([first.Spec, undefined]);
  const repeated = await update({});
  expect([repeated.PreviousSpec, repeated.RollbackSpec]).toEqual([forced.Spec, first.Spec]);
  const restored = await update({}, "&rollback=previous");
  expect([restored.Spec, restored.PreviousSpec]).toEqual([first.Spec, forced.Spec]);
});
