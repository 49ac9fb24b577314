import { defaultServiceSpec, defaultTaskSpec } from "@waggle/swarm-state";
import type {
  ContainerSpec,
  Mount,
  PortConfig,
  Service,
  ServiceSpec,
  TaskSpec,
} from "@waggle/swarm-state";
import { storedImageName } from "@waggle/swarm-state/internal";
import { beforeEach, expect, test } from "vitest";
import type { ControlApi } from "../../../../src/index.ts";
import { StagedSwarm } from "../../../explain/staged-swarm.ts";
import { file, network } from "../../stacks/staged-stack.ts";
import { refused } from "../../../support/control.ts";
import { asUser, CI, inStack } from "./as-user.ts";

let swarm: StagedSwarm;
let api: ControlApi;

beforeEach(async () => {
  swarm = await StagedSwarm.start(["a"]);
  ({ api } = swarm);
});

function spec(
  container: Partial<ContainerSpec> = {},
  task: Partial<TaskSpec> = {},
  more: Partial<ServiceSpec> = {},
): ServiceSpec {
  const whole = { ...defaultTaskSpec({ image: "nginx", ...container }), ...task };
  return defaultServiceSpec({ name: "shop_web", ...inStack("shop"), task: whole, ...more });
}

const mounting = (mount: Partial<Mount>): ServiceSpec =>
  spec({
    mounts: [{ type: "volume", source: "shop_data", target: "/d", readOnly: false, ...mount }],
  });

function publishing(
  publishedPort: number,
  publishMode: PortConfig["publishMode"] = "ingress",
): ServiceSpec {
  const ports = [
    { name: "", protocol: "tcp", targetPort: 80, publishedPort, publishMode } as const,
  ];
  return spec({}, {}, { endpoint: { mode: "vip", ports } });
}

const create = (wanted: ServiceSpec) =>
  asUser(api, "createService", { spec: wanted }) as Promise<Service>;
const update = ({ id, version }: Service, wanted: ServiceSpec, rollback = false) =>
  asUser(api, "updateService", { id, version, spec: wanted, rollback });
const target = { name: "f", uid: "0", gid: "0", mode: 0o444 };
const seLinux = { disable: true, user: "", role: "", type: "", level: "" };

test("what could make root of a node is refused, in plans too, and nothing is written", async () => {
  const cases: readonly (readonly [ServiceSpec, string])[] = [
    [spec({ image: "process" }), "a process without a container"],
    [spec({ image: "3f" }), "the id of an image"],
    [spec({ privileged: true }), "a privileged container"],
    [spec({ hostPid: true }), "access to the processes of its node"],
    [spec({ devices: [{ source: "/dev/sda", target: "", permissions: "" }] }), "a device"],
    [spec({ capabilityAdd: ["CAP_SYS_ADMIN"] }), "the capability SYS_ADMIN"],
    [spec({ capabilityAdd: ["all"] }), "the capability ALL"],
    [spec({ engineNetwork: "host" }), "the network host"],
    [spec({ sysctls: { "kernel.shmmax": "1" } }), "the sysctl kernel.shmmax"],
    [spec({ oomScoreAdjust: -1 }), "a negative OOM score"],
    [spec({ ulimits: [{ name: "rtprio", soft: 9, hard: 9 }] }), "the ulimit rtprio"],
    [
      spec({ privileges: { seccomp: { mode: "custom", profile: "{}" } } }),
      "the seccomp mode custom",
    ],
    [spec({ privileges: { appArmor: "disabled" } }), "the AppArmor mode disabled"],
    [spec({ privileges: { seLinux } }), "settings of SELinux"],
    [spec({ labels: { "waggle.network.id": "x" } }), "the label waggle.network.id"],
    [spec(inStack("blog")), "the label of another stack"],
    [spec({}, { logDriver: { name: "syslog", options: {} } }), "the log driver syslog"],
    [spec({}, { logDriver: { name: "", options: { "syslog-address": "x" } } }), "the log option"],
    [
      spec(
        {},
        { reservations: { nanoCpus: 0, memoryBytes: 0, generic: [{ kind: "gpu", count: 1 }] } },
      ),
      "a generic resource",
    ],
    [mounting({ type: "bind", source: "/" }), "the mount type bind"],
    [mounting({ type: "image", source: "nginx" }), "the mount type image"],
    [mounting({ type: "tmpfs", source: "", tmpfs: { options: ["dev"] } }), "the tmpfs option dev"],
    [
      mounting({ volume: { driver: { name: "", options: { device: "/" } } } }),
      "the volume option device",
    ],
    [
      mounting({ source: "", volume: { driver: { name: "nfs", options: {} } } }),
      "the volume driver nfs",
    ],
    [mounting({ source: "blog_data" }), "does not begin with shop_"],
    [mounting({ source: "shop_{{.Service.Name}}" }), "a template other than"],
    [publishing(443), "port 443, which is below 1024"],
    [publishing(4789), "port 4789, which nodes use"],
    [publishing(8080, "host"), "the port mode host"],
  ];
  const { index } = swarm.store.view();
  for (const [wanted, text] of cases) {
    const answer = await refused(create(wanted));
    expect(answer).toContain(text);
    expect(answer).toMatch(
      /^permission-denied: user ci may not give service shop_web .+\. Nothing changed\. An administrator/,
    );
    expect(await refused(asUser(api, "previewChange", { type: "create", spec: wanted }))).toBe(
      answer,
    );
  }
  expect(swarm.store.view().index).toBe(index);
});

test("a usual service is created, changed, rolled back and removed", async () => {
  const own = inStack("shop");
  const { id: networkId } = (await asUser(api, "createNetwork", {
    spec: network("shop_default", own),
  })) as Service;
  const { id } = (await asUser(api, "createSecret", {
    spec: { ...file("shop_key", "x"), ...own },
  })) as Service;
  const container = {
    ...mounting({ source: "shop_db_data-{{.Task.Slot}}" }).task.container,
    secrets: [{ id, name: "shop_key", file: target }],
    capabilityDrop: ["ALL"],
    capabilityAdd: ["CAP_NET_BIND_SERVICE"],
    privileges: { noNewPrivileges: true },
  };
  const wanted = spec(
    container,
    { networks: [{ networkId, aliases: ["web"] }] },
    { endpoint: publishing(8080).endpoint },
  );
  const changed = (await update(await create(wanted), spec())) as Service;
  expect(await update(changed, wanted, true)).toMatchObject({
    spec: { endpoint: wanted.endpoint },
  });
  await asUser(api, "removeService", { id: changed.id });
  expect(await api.listServices()).toEqual([]);
});

test("objects of other stacks, and of none, can be neither used nor changed", async () => {
  const secret = await api.createSecret({
    spec: { ...file("blog_key", "right"), ...inStack("blog") },
  });
  const config = await api.createConfig({ spec: file("shop_unlabelled", "x") });
  const net = await api.createNetwork({ spec: network("blog_net", inStack("blog")) });
  const other = await api.createService({
    spec: { ...mounting({}), name: "blog_web", ...inStack("blog") },
  });
  const guess = (text: string) =>
    asUser(api, "updateSecret", {
      id: secret.id,
      version: secret.version,
      spec: { ...secret.spec, data: btoa(text) },
    });
  const cases = [
    [
      () => create(spec({ secrets: [{ id: secret.id, name: "blog_key", file: target }] })),
      "secret blog_key of stack <hidden>",
    ],
    [
      () => create(spec({ configs: [{ id: config.id, name: config.spec.name, file: target }] })),
      "of no stack",
    ],
    [
      () => create(spec({}, { networks: [{ networkId: net.id, aliases: [] }] })),
      "network <hidden> of stack <hidden>",
    ],
    [() => create(mounting({})), "which service <hidden> uses"],
    [
      () => create(spec({}, {}, { labels: {} })),
      "Give it the label com.docker.stack.namespace=shop",
    ],
    [() => create(spec({}, {}, { name: "blog_db" })), "is a name of stack <hidden>"],
    [() => update(other, { ...other.spec, ...inStack("shop") }), "belongs to stack <hidden>"],
    [() => asUser(api, "removeService", { id: other.id }), "belongs to stack <hidden>"],
    [() => asUser(api, "removeNetwork", { id: net.id }), "belongs to stack <hidden>"],
    [() => asUser(api, "removeConfig", { id: config.id }), "belongs to no stack"],
    [() => asUser(api, "removeStack", { name: "blog" }), "change stack blog, only shop"],
    [() => guess("right"), "belongs to stack blog"],
    [() => guess("wrong"), "belongs to stack blog"],
  ] as const;
  for (const [call, text] of cases) {
    expect(await refused(call())).toMatch(new RegExp(`^permission-denied: .*${text}`));
  }
});

test("a host name belongs to one stack, with all its paths", async () => {
  const routed = (name: string, stack: string, path: string): ServiceSpec => {
    const route = {
      "waggle.route.host": "a.test",
      "waggle.route.port": "80",
      "waggle.route.path": path,
    };
    return spec({}, {}, { name, labels: { ...inStack(stack).labels, ...route } });
  };
  const { id } = await api.createService({ spec: routed("blog_web", "blog", "/") });
  const wanted = routed("shop_api", "shop", "/api");
  expect(await refused(create(wanted))).toContain("the host name a.test of stack <hidden>");
  await api.removeService({ id });
  await create(routed("shop_web", "shop", "/"));
  await expect(create(wanted)).resolves.toMatchObject({ spec: { name: "shop_api" } });
});

test("a wildcard and the names under it belong to one stack, unless an administrator mixes them", async () => {
  const routed = (name: string, host: string): ServiceSpec => {
    const route = {
      "waggle.route.host": host,
      "waggle.route.port": "80",
      "waggle.route.tls": "false",
    };
    return spec({}, {}, { name, labels: { ...inStack(name.split("_")[0]!).labels, ...route } });
  };
  const { id } = await create(routed("shop_old", "old.a.test"));
  await api.createService({ spec: routed("blog_all", "*.a.test") });
  await api.createService({ spec: routed("blog_one", "one.b.test") });
  expect(await refused(create(routed("shop_new", "new.a.test")))).toContain(
    "the host name new.a.test, which overlaps <hidden> of stack <hidden>",
  );
  expect(await refused(create(routed("shop_all", "*.b.test")))).toContain("overlaps <hidden>");
  await create(routed("shop_deep", "*.x.a.test"));
  await create(routed("shop_own", "own.x.a.test"));
  // The user's earlier name stays the user's.
  await asUser(api, "removeService", { id });
});

test("a network gets no subnet or options of its own, and is not the ingress network", async () => {
  const driver = {
    name: "overlay",
    options: { "com.docker.network.driver.overlay.vxlanid_list": "1" },
  } as const;
  for (const more of [
    { addressing: { subnet: "192.168.7.0/24" } },
    { ingress: true },
    { driver },
  ]) {
    const wanted = network("shop_net", { ...inStack("shop"), ...more });
    expect(await refused(asUser(api, "createNetwork", { spec: wanted }))).toContain(
      "may not give network shop_net",
    );
  }
});

test("the first published port creates the ingress network also in a swarm that encrypts", async () => {
  const { version, spec: settings } = await api.getCluster();
  const rotate = { workerToken: false, managerToken: false };
  await api.updateCluster({ version, spec: { ...settings, encryptNetworks: true }, rotate });
  await asUser(api, "createService", { spec: publishing(8080) });
  expect(await api.listNetworks()).toMatchObject([{ spec: { ingress: true, encrypted: true } }]);
});

test("the label of the stack stays, even between two stacks of the user", async () => {
  const { id, version } = await create(spec());
  for (const labels of [{}, inStack("blog").labels]) {
    const request = { id, version, spec: spec({}, {}, { labels }) };
    const call = asUser(api, "updateService", request, { ...CI, stacks: ["shop", "blog"] });
    expect(await refused(call)).toContain("may not change the label");
  }
});

test("a name belongs to the longest stack that it begins with", async () => {
  await create(spec({}, {}, { name: "shop_eu_web" }));
  await api.createNetwork({ spec: network("other", inStack("shop_eu")) });
  for (const wanted of [
    spec({}, {}, { name: "shop_EU_db" }),
    mounting({ source: "shop_eu_data" }),
  ]) {
    expect(await refused(create(wanted))).toMatch(/is a name of stack <hidden>/i);
  }
});

test("a privileged service of an administrator cannot be changed, removed, entered or restored", async () => {
  const privileged = await api.createService({ spec: spec({ privileged: true }) });
  await swarm.pass(1_000, 5);
  const [task] = await api.listTasks();
  const enter = () =>
    asUser(api, "recordAction", { action: { name: "exec", attributes: {} }, taskId: task!.id });
  for (const call of [
    () => update(privileged, spec({ privileged: true, image: "evil" })),
    () => update(privileged, spec()),
    () => asUser(api, "removeService", { id: privileged.id }),
    () => asUser(api, "removeStack", { name: "shop" }),
    enter,
  ]) {
    expect(await refused(call())).toContain("because it has a privileged container");
  }
  const same = (await update(privileged, privileged.spec)) as Service;
  const plain = await api.updateService({ id: same.id, version: same.version, spec: spec() });
  expect(await refused(update(plain, plain.spec, true))).toContain("a privileged container");
  expect(await refused(enter())).toContain(`may not enter task ${task!.id}`);
});

test("a stored image needs an upload, unless the stack has it already", async () => {
  const digest = `sha256:${"a".repeat(64)}`;
  const blobs = [{ digest, size: 1 }];
  await swarm.store.update((tx) =>
    tx.create({ kind: "artifact", id: "a".repeat(25), digest, blobs, holders: [] }),
  );
  const wanted = spec({ image: storedImageName("shop_web", digest) });
  for (const each of [wanted, mounting({ type: "bundle", source: digest })]) {
    expect(await refused(create(each))).toContain("without uploading it");
  }
  const { id } = await api.createService({ spec: { ...wanted, name: "shop_old" } });
  await asUser(api, "removeService", { id: (await create(wanted)).id });
  await api.removeService({ id });
  await asUser(api, "shareArtifact", { digest });
  await expect(create(wanted)).resolves.toMatchObject({ spec: { name: "shop_web" } });
});

test("the names under which Engines keep the images of other stacks are refused", async () => {
  await api.createNetwork({ spec: network("blog_net", inStack("blog")) });
  const pulled = `waggle.invalid/blog_web:${"a".repeat(64)}`;
  expect(await refused(create(spec({ image: pulled })))).toContain("needs a digest");
  for (const image of ["blog_web", "blog_web:latest", "docker.io/library/blog_web"]) {
    expect(await refused(create(spec({ image })))).toContain("a name of stack <hidden>");
  }
  for (const image of ["shop_web", "my_app:1", "team/blog_web"]) {
    await asUser(api, "removeService", { id: (await create(spec({ image }))).id });
  }
});

test("the ports of the nodes cannot be published", async () => {
  await swarm.connect("a", {
    dashboardPort: 7377,
    userPorts: { api: "a.test:7376", dashboard: "a.test:7443" },
    routePorts: { http: 8080, https: 8443 },
  });
  for (const port of [4788, 7376, 7377, 7443, 8080, 8443]) {
    expect(await refused(create(publishing(port)))).toContain(`port ${port}, which nodes use`);
  }
});

test("the owner counts as it is in the transaction, also if that change is still in flight", async () => {
  const { id, version } = await create(spec());
  const moving = api.updateService({ id, version, spec: spec({}, {}, inStack("blog")) });
  expect(await refused(asUser(api, "removeService", { id }))).toContain(
    "belongs to stack <hidden>",
  );
  await moving;
});

test("nodes are for administrators, the role read writes nothing, and a call cannot name a second user", async () => {
  const [{ node }] = (await api.listNodes()) as [Awaited<ReturnType<typeof api.getNode>>];
  const drain = {
    id: node.id,
    version: node.version,
    spec: { ...node.spec, availability: "drain" },
  } as const;
  expect(await refused(asUser(api, "updateNode", drain))).toContain("may not change a node");
  expect(
    await refused(asUser(api, "createService", { spec: spec() }, { ...CI, role: "read" })),
  ).toContain("permission-denied");
  const inner = { caller: { ...CI, role: "admin" }, method: "updateNode", request: drain } as const;
  expect(await refused(asUser(api, "writeAs", inner))).toContain("no such call");
  await expect(api.writeAs(inner)).resolves.toMatchObject({ spec: { availability: "drain" } });
});
