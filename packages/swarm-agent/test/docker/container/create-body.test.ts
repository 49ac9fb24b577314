import { expect, test } from "vitest";
import { type ContainerSpec, defaultTaskSpec, type Task } from "@waggle/swarm-state";
import { EXPLICIT_SIGTERM } from "@waggle/swarm-state/internal";
import { createBodyOf } from "../../../src/docker/container/create-body.ts";
import type { ContainerPlan } from "../../../src/docker/container/host-config.ts";
import { checkEngineVersion } from "../../../src/docker/container/prepare.ts";
import { front } from "../../support/docker.ts";
import { id, testTask } from "../../support/tasks.ts";

function planOf(
  container: Partial<ContainerSpec>,
  changes: Partial<ContainerPlan> = {},
  task: Partial<Task> = {},
): ContainerPlan {
  return {
    task: testTask(task, { image: "web", ...container }),
    node: { hostname: "host1", os: "linux", architecture: "x64" },
    networks: [],
    files: [],
    apiMinor: 51,
    ...changes,
  };
}

test("fields that a spec omits are left to the image and the Engine", () => {
  const body = createBodyOf(planOf({ stopSignal: "SIGTERM" }));
  expect(body).toMatchObject({ Image: "web", HostConfig: { NetworkMode: "default" } });
  for (const name of ["Entrypoint", "Cmd", "StopSignal", "Healthcheck", "NetworkingConfig"]) {
    expect(body).not.toHaveProperty(name);
  }
  for (const name of ["Init", "LogConfig"]) expect(body).not.toHaveProperty(`HostConfig.${name}`);
});

test("a chosen SIGTERM replaces the signal of the image", () => {
  expect(createBodyOf(planOf({ stopSignal: EXPLICIT_SIGTERM }))).toMatchObject({
    StopSignal: "SIGTERM",
  });
});

test("log options without a driver apply to the Engine's default driver", () => {
  const logDriver = { name: "", options: { "max-size": "1m" } };
  const spec = { ...defaultTaskSpec({ image: "web" }), logDriver };
  expect(createBodyOf(planOf({}, {}, { spec }))).toMatchObject({
    HostConfig: { LogConfig: { Type: "", Config: logDriver.options } },
  });
});

test("templates are evaluated in variables, host name and mounts, or reject the task", () => {
  const text = '{{printf "db-%02s" .Task.Slot}}';
  const volume = { labels: { a: text }, driver: { name: "nfs", options: { b: text } } };
  const mounts = [{ type: "volume", source: text, target: text, readOnly: false, volume }] as const;
  const container = { env: [`A=${text}`], hostname: text, mounts, templates: [text] };
  const VolumeOptions = { Labels: { a: "db-03" }, DriverConfig: { Options: { b: "db-03" } } };
  expect(createBodyOf(planOf(container))).toMatchObject({
    Env: ["A=db-03"],
    Hostname: "db-03",
    HostConfig: { Mounts: [{ Source: "db-03", Target: "db-03", VolumeOptions }] },
  });
  const hostname = "{{slice .Node.Hostname 9}}";
  expect(() => createBodyOf(planOf({ hostname, templates: [hostname] }))).toThrow(
    expect.objectContaining({
      code: "spec-unsupported",
      message: `template ${hostname}: an index is out of range`,
    }),
  );
});

test("a container gets the names of its generic resources", () => {
  const genericResources = [{ kind: "GPU", count: 1, names: ["UUID1"] }];
  const body = createBodyOf(planOf({ env: ["A=1"] }, {}, { genericResources }));
  expect(body).toHaveProperty("Env", ["A=1", "DOCKER_RESOURCE_GPU=UUID1"]);
});

test("every field of a spec is part of the creation", () => {
  const container: Partial<ContainerSpec> = {
    labels: { tier: "front", "com.docker.swarm.task.id": "not mine" },
    command: ["/entry"],
    args: ["serve", "{{.Task.Slot}}"],
    hostname: "{{.Service.Name}}-{{.Task.Slot}}",
    env: ["NODE={{.Node.Hostname}}", "EQUALS=a=b", "REMOVED"],
    dir: "/srv",
    user: "app:app",
    stopSignal: "SIGQUIT",
    tty: true,
    openStdin: true,
    init: true,
    readOnly: true,
    groups: ["audio"],
    hosts: ["192.0.2.1 db db.internal", "::1 six"],
    dns: { servers: ["192.0.2.53"], search: ["internal"], options: ["ndots:2"] },
    sysctls: { "net.core.somaxconn": "777" },
    capabilityAdd: ["NET_ADMIN"],
    capabilityDrop: ["ALL"],
    ulimits: [{ name: "nofile", soft: 1, hard: 2 }],
    oomScoreAdjust: 100,
    healthCheck: {
      test: ["CMD", "true"],
      intervalMs: 1_000,
      timeoutMs: 2_000,
      startPeriodMs: 3_000,
      startIntervalMs: 500,
      retries: 4,
    },
    privileges: {
      noNewPrivileges: true,
      seccomp: { mode: "custom", profile: "{}" },
      appArmor: "disabled",
      seLinux: { disable: false, user: "u", role: "", type: "t", level: "" },
    },
    mounts: [
      { type: "bind", source: "/srv/{{.Task.Slot}}", target: "/srv", readOnly: true },
      {
        type: "volume",
        source: "data-{{.Task.Slot}}",
        target: "/data",
        readOnly: false,
        volume: { labels: { of: "{{.Service.Name}}" }, driver: { name: "local", options: {} } },
      },
      {
        type: "tmpfs",
        source: "",
        target: "/tmp",
        readOnly: false,
        tmpfs: { sizeBytes: 1, mode: 511 },
      },
    ],
  };
  const plan = planOf(container, {
    files: [{ source: "/run/x/secret-0", target: "/run/secrets/x" }],
  });
  const spec = {
    ...defaultTaskSpec(plan.task.spec.container),
    limits: { nanoCpus: 5e8, memoryBytes: 67_108_864, pids: 50 },
    logDriver: { name: "json-file", options: { "max-size": "10m" } },
  };
  const port = { name: "", protocol: "tcp", publishMode: "host" } as const;
  const hostPorts = [
    { ...port, targetPort: 80, publishedPort: 8080 },
    { ...port, targetPort: 80, publishedPort: 0 },
  ];
  expect(createBodyOf({ ...plan, task: { ...plan.task, spec, hostPorts } })).toMatchObject({
    Labels: {
      tier: "front",
      "com.docker.swarm.task.id": id("task1"),
      "com.docker.swarm.task.name": `web.3.${id("task1")}`,
      "com.docker.swarm.node.id": id("node1"),
      "com.docker.swarm.service.name": "web",
    },
    Entrypoint: ["/entry"],
    Cmd: ["serve", "{{.Task.Slot}}"],
    Hostname: "web-3",
    Env: ["NODE=host1", "EQUALS=a=b", "REMOVED"],
    WorkingDir: "/srv",
    User: "app:app",
    StopSignal: "SIGQUIT",
    StopTimeout: 10,
    Tty: true,
    OpenStdin: true,
    ExposedPorts: { "80/tcp": {} },
    Healthcheck: {
      Test: ["CMD", "true"],
      Interval: 1e9,
      Timeout: 2e9,
      StartPeriod: 3e9,
      StartInterval: 5e8,
      Retries: 4,
    },
    HostConfig: {
      Init: true,
      ReadonlyRootfs: true,
      Memory: 67_108_864,
      NanoCpus: 5e8,
      PidsLimit: 50,
      OomScoreAdj: 100,
      Ulimits: [{ Name: "nofile", Soft: 1, Hard: 2 }],
      Sysctls: { "net.core.somaxconn": "777" },
      CapAdd: ["NET_ADMIN"],
      CapDrop: ["ALL"],
      GroupAdd: ["audio"],
      SecurityOpt: [
        "no-new-privileges=true",
        "seccomp={}",
        "apparmor=unconfined",
        "label=user:u",
        "label=type:t",
      ],
      ExtraHosts: ["db:192.0.2.1", "db.internal:192.0.2.1", "six:::1"],
      Dns: ["192.0.2.53"],
      DnsSearch: ["internal"],
      DnsOptions: ["ndots:2"],
      LogConfig: { Type: "json-file", Config: { "max-size": "10m" } },
      PortBindings: { "80/tcp": [{ HostPort: "8080" }, { HostPort: "" }] },
      Mounts: [
        { Type: "bind", Source: "/srv/3", Target: "/srv", ReadOnly: true },
        {
          Type: "volume",
          Source: "data-3",
          VolumeOptions: { Labels: { of: "web" }, DriverConfig: { Name: "local", Options: {} } },
        },
        { Type: "tmpfs", TmpfsOptions: { SizeBytes: 1, Mode: 511 } },
      ],
      Binds: ["/run/x/secret-0:/run/secrets/x:ro,z"],
    },
  });
});

test("the options of a network go to its endpoint", () => {
  const plan = planOf({}, { networks: [front] });
  const driverOptions = { "com.docker.network.endpoint.ifname": "front0" };
  const networks = [{ networkId: front.networkId, aliases: [], driverOptions }];
  const task = { ...plan.task, spec: { ...plan.task.spec, networks } };
  expect(createBodyOf({ ...plan, task })).toMatchObject({
    NetworkingConfig: {
      EndpointsConfig: { [`waggle-${id("front")}`]: { DriverOpts: driverOptions } },
    },
  });
});

test("networks are set as the Engine's version supports", () => {
  const inner = { ...front, networkId: id("inner"), internal: true, address: "10.21.0.4" };
  const [frontName, innerName] = [`waggle-${id("front")}`, `waggle-${id("inner")}`];
  const networks = [inner, front];
  const old = createBodyOf(planOf({}, { networks, apiMinor: 41 }));
  expect(old).toMatchObject({
    MacAddress: "02:42:0a:14:00:0b",
    HostConfig: { NetworkMode: frontName, Dns: ["10.20.0.251", "10.20.0.252"] },
    NetworkingConfig: {
      EndpointsConfig: { [frontName]: { IPAMConfig: { IPv4Address: "10.20.0.11" } } },
    },
  });
  expect(old).not.toHaveProperty(`NetworkingConfig.EndpointsConfig.${innerName}`);
  const now = createBodyOf(planOf({}, { networks }));
  expect(now).not.toHaveProperty("MacAddress");
  expect(now).toMatchObject({
    NetworkingConfig: {
      EndpointsConfig: {
        [frontName]: { MacAddress: "02:42:0a:14:00:0b", GwPriority: 1 },
        [innerName]: { MacAddress: "02:42:0a:15:00:04" },
      },
    },
  });
  expect(createBodyOf(planOf({ engineNetwork: "host" }))).toMatchObject({
    HostConfig: { NetworkMode: "host" },
  });
});

test("settings that the Engine would ignore are refused", () => {
  const mount = { type: "volume", source: "data", target: "/data", readOnly: false } as const;
  const { task } = planOf({ mounts: [{ ...mount, type: "image" }] });
  expect(() => checkEngineVersion(task, 47)).toThrow(
    "the Docker Engine of this node (API 1.47) does not support mounting an image, which needs API 1.48",
  );
  checkEngineVersion(task, 48);
  checkEngineVersion(planOf({ mounts: [mount] }).task, 41);
});

test("only a new path is bound in the format for which the Engine creates it", () => {
  const mounts = ["/new", "/old"].map(
    (source) =>
      ({
        type: "bind",
        source,
        target: source,
        readOnly: true,
        bind: { propagation: "rslave" },
      }) as const,
  );
  expect(createBodyOf(planOf({ mounts }, {}, { newPaths: ["/new"] }))).toMatchObject({
    HostConfig: { Binds: ["/new:/new:ro,rslave"], Mounts: [{ Source: "/old" }] },
  });
});

test.each([
  [{ "waggle.compose": "true" }, 32, 0, 32],
  [{ "waggle.compose": "true" }, 32, 16, 16],
  [{ "waggle.compose": "true" }, 4, 0, undefined],
  [{}, 32, 0, undefined],
])("with %j, %i MiB reserved and a limit of %i, the soft limit is %s", (labels, ...sizes) => {
  const [reserved = 0, limit = 0, soft] = sizes.map((size) =>
    typeof size === "number" ? size * 2 ** 20 : undefined,
  );
  const plain = defaultTaskSpec({ image: "web" });
  const spec = {
    ...plain,
    limits: { ...plain.limits, memoryBytes: limit },
    reservations: { ...plain.reservations, memoryBytes: reserved },
  };
  const body = createBodyOf(planOf({}, {}, { spec, service: { name: "web", labels } }));
  expect((body as { HostConfig: Record<string, unknown> }).HostConfig["MemoryReservation"]).toBe(
    soft,
  );
});

test.each([
  [undefined, 500],
  [1, 501],
  [1_000, 1_000],
  [-200, -200],
])("with the base 500, the OOM score %s becomes %i", (oomScoreAdjust, OomScoreAdj) => {
  const body = createBodyOf(planOf({ oomScoreAdjust }, { oomScoreBase: 500 }));
  expect(body).toMatchObject({ HostConfig: { OomScoreAdj } });
});
