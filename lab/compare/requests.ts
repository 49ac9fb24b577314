import { allocated } from "./fields.ts";
import { type Body, create, merge, serviceWith, tasksIn, update } from "./objects.ts";
import type { Side } from "./side.ts";

const CONTAINER = "TaskTemplate.ContainerSpec";
const secret = (File: Body, SecretID = "<secret:used>"): Body => ({
  ...{ SecretID, SecretName: "used" },
  File: { UID: "0", GID: "0", Mode: 0o444, ...File },
});
const port = (PublishedPort: number): Body => ({ TargetPort: 80, PublishedPort });
const tmpfs = (Target: string): Body => ({ Type: "tmpfs", Target });

/** Mistakes in a new service. */
const SERVICES: Readonly<Record<string, Body>> = {
  "name-taken": { Name: "user" },
  "name-case": { Name: "USER" },
  "name-bad": { Name: "a b" },
  "name-long": { Name: "a".repeat(64) },
  "no-container": { [CONTAINER]: null },
  "no-image": { [`${CONTAINER}.Image`]: "" },
  "image-bad": { [`${CONTAINER}.Image`]: "UPPER" },
  "wrong-type": { [`${CONTAINER}.Env`]: "A=1" },
  "unknown-field": { Colour: "red" },
  "two-modes": { "Mode.Global": {} },
  "template-field": { [`${CONTAINER}.Env`]: ["A={{.Absent}}"] },
  "template-syntax": { [`${CONTAINER}.Hostname`]: "{{.Task" },
  "mount-relative": { [`${CONTAINER}.Mounts`]: [tmpfs("m")] },
  "mount-twice": { [`${CONTAINER}.Mounts`]: [tmpfs("/m"), tmpfs("/m")] },
  "mount-type": { [`${CONTAINER}.Mounts`]: [{ Type: "other", Target: "/m" }] },
  "mount-untyped": { [`${CONTAINER}.Mounts`]: [{ Source: "/tmp", Target: "/m" }] },
  capitals: {
    [`${CONTAINER}.Mounts`]: [{ Type: "TMPFS", Target: "/m" }],
    EndpointSpec: { Ports: [{ ...port(8093), Protocol: "TCP", PublishMode: "Host" }] },
  },
  "secret-absent": { [`${CONTAINER}.Secrets`]: [secret({ Name: "a" }, "absent")] },
  "secret-twice": { [`${CONTAINER}.Secrets`]: [secret({ Name: "a" }), secret({ Name: "a" })] },
  "secret-unnamed": { [`${CONTAINER}.Secrets`]: [secret({})] },
  "health-short": { [`${CONTAINER}.Healthcheck`]: { Test: ["CMD", "true"], Interval: 1000 } },
  "memory-small": { "TaskTemplate.Resources.Limits.MemoryBytes": 1000 },
  "cpu-small": { "TaskTemplate.Resources.Limits.NanoCPUs": 1000 },
  "restart-condition": { "TaskTemplate.RestartPolicy.Condition": "always" },
  "restart-delay": { "TaskTemplate.RestartPolicy.Delay": -1e9 },
  constraint: { "TaskTemplate.Placement.Constraints": ["node.role"] },
  "constraint-key": { "TaskTemplate.Placement.Constraints": ["colour==red"] },
  "network-absent": { "TaskTemplate.Networks": [{ Target: "absent" }] },
  "network-ingress": { "TaskTemplate.Networks": [{ Target: "ingress" }] },
  "network-local": { "TaskTemplate.Networks": [{ Target: "local" }] },
  "port-taken": { "EndpointSpec.Ports": [port(8090)] },
  "port-twice": { "EndpointSpec.Ports": [port(8091), port(8091)] },
  "port-dnsrr": { EndpointSpec: { Mode: "dnsrr", Ports: [port(8092)] } },
  "update-ratio": { "UpdateConfig.MaxFailureRatio": 2 },
  "update-order": { "UpdateConfig.Order": "other" },
  "job-update": {
    Mode: { ReplicatedJob: { TotalCompletions: 0 } },
    UpdateConfig: { Parallelism: 1 },
  },
};

const FILES: Readonly<Record<string, Body>> = {
  "name-taken": { Name: "used" },
  "name-bad": { Name: "a/b" },
  empty: { Data: "" },
  large: { Data: btoa("a".repeat(1_100_000)) },
  "not-base64": { Data: "?" },
};

const NETWORKS: Readonly<Record<string, Body>> = {
  "name-taken": { Name: "used" },
  predefined: { Name: "host" },
  "second-ingress": { Ingress: true },
  "subnet-bad": { "IPAM.Config": [{ Subnet: "10.0.0.0/33" }] },
  "gateway-outside": { "IPAM.Config": [{ Subnet: "10.41.0.0/24", Gateway: "10.42.0.1" }] },
};

/** Changes of objects, by the path of the object. */
const UPDATES: Readonly<Record<string, readonly [string, Body, string?]>> = {
  "service/rename": ["/services/user", { Name: "renamed" }],
  "service/mode": ["/services/user", { Mode: { Global: {} } }],
  "service/no-previous": ["/services/user", {}, "&rollback=previous"],
  "service/rollback-bad": ["/services/user", {}, "&rollback=other"],
  "service/unknown-parameter": ["/services/user", {}, "&colour=red"],
  "secret/data": ["/secrets/used", { Data: btoa("b") }],
  "secret/labels": ["/secrets/used", { Labels: { a: "c" } }],
  "config/rename": ["/configs/used", { Name: "renamed" }],
  "config/labels": ["/configs/used", { Labels: { a: "c" } }],
  "node/last-manager": ["/nodes/h1", { Role: "worker" }],
  "node/role": ["/nodes/h2", { Role: "other" }],
};

const OTHERS = [
  ...["services", "tasks", "nodes", "secrets", "configs", "networks"].flatMap((kind) => [
    `GET /${kind}/absent`,
    `GET /${kind}?filters={"colour":["red"]}`,
  ]),
  ...["services", "nodes", "secrets", "configs", "networks"].map(
    (kind) => `DELETE /${kind}/absent`,
  ),
  ...["secrets/used", "networks/used", "nodes/h1", "nodes/h2"].map((path) => `DELETE /${path}`),
  ...["GET /services?filters=text", 'GET /tasks?filters={"service":["absent"]}'],
  ...['GET /nodes?filters={"role":["other"]}', "GET /services/absent/logs?stdout=1"],
  ...["POST /services/user/update?version=1", "POST /services/user/update", "POST /swarm/leave"],
  ...["POST /swarm/init", "GET /swarm/unlockkey", "GET /swarm/absent"],
];

/** Lists by their filters. */
const LISTS = {
  services: [
    '"name":["use"]',
    '"label":["a=b"]',
    '"id":["<service:user>"]',
    '"name":["use"],"mode":["global"]',
  ],
  tasks: [
    '"name":["user"]',
    '"label":["a"]',
    '"service":["user"],"node":["h2"]',
    '"service":["user"],"desired-state":["running"]',
  ],
  nodes: [
    '"role":["manager"]',
    '"name":["h"]',
    '"label":["disk=ssd"]',
    '"node.label":["a"]',
    '"membership":["accepted"]',
  ],
  secrets: ['"name":["use"]', '"names":["use"]', '"label":["a"]'],
  configs: ['"name":["use"]', '"label":["a=c"]'],
  networks: [
    '"name":["use"]',
    '"label":["a=b"]',
    '"type":["builtin"]',
    '"scope":["swarm"],"name":["ingress"]',
  ],
};

/** Mistakes, changes and lists: the status, and the message or the objects. */
export async function requests(side: Side): Promise<void> {
  const since = Date.now() / 1000;
  const Labels = { a: "b" };
  const file = { Name: "used", Labels, Data: btoa("a") };
  const network = { Name: "used", Labels, Driver: "overlay", CheckDuplicate: true };
  await create(side, "secret", file);
  await create(side, "config", file);
  await create(side, "network", network);
  await allocated(side, "used");
  await create(side, "network", { Name: "local" });
  const user = serviceWith("user", {
    Labels,
    [`${CONTAINER}.Secrets`]: [secret({ Name: "a" })],
    "TaskTemplate.Networks": [{ Target: "used" }],
    "EndpointSpec.Ports": [port(8090)],
  });
  await create(side, "service", user);
  await tasksIn(side, "user", "running");

  for (const [kind, filters] of Object.entries(LISTS)) {
    for (const filter of filters) {
      const list = await side.must<Body[]>(`GET /${kind}?filters={${filter}}`);
      const names = list.map((one) => side.withLabels(String(one["ID"] ?? one["Name"])));
      side.note(`list/${kind} ${filter}`, names.sort());
    }
  }
  for (const [kind, base, mistakes] of [
    ["service", serviceWith("", { "Mode.Replicated.Replicas": 0 }), SERVICES],
    ["secret", file, FILES],
    ["config", file, FILES],
    ["network", network, NETWORKS],
  ] as const) {
    for (const [Name, change] of Object.entries(mistakes)) {
      await create(side, kind, merge(base, { Name, ...change }), `${kind}/${Name}`);
    }
  }
  for (const [key, [path, change, query]] of Object.entries(UPDATES)) {
    side.noteAnswer(key, await update(side, path, change, query));
  }
  for (const line of OTHERS) {
    const body = line.includes("/update") ? user : { ListenAddr: "<h1>:2377" };
    await side.ask(line, line, line.startsWith("POST") ? body : undefined);
  }
  await noteEvents(side, since);
  for (const line of ["GET /services", "GET /nodes/h2", "GET /swarm"]) {
    await side.ask(`worker/${line}`, line, undefined, side.worker.node.socketPath);
  }
}

/** The events of the secret, the config and the network that the service uses. */
async function noteEvents(side: Side, since: number): Promise<void> {
  const filters = '{"scope":["swarm"],"type":["secret","config","network"]}';
  const line = `GET /events?since=${since}&until=${Date.now() / 1000}&filters=${filters}`;
  for (const text of (await side.must<string>(line)).split("\n")) {
    if (!text.includes('"used"')) continue;
    const event = JSON.parse(text) as Readonly<Record<"Type" | "Action", string>>;
    side.note(`events/${event.Type}-${event.Action}`, event);
  }
}
