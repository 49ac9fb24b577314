// A value for each field of the requests. A test compares this file with the tables of
// `engine-api`.
import { type Body, merge, script, serviceWith } from "./objects.ts";

/**
 * Values by the path of their field. Request number N gets value number N of every field that has
 * one.
 */
type Columns = Readonly<Record<string, readonly unknown[]>>;

const _ = undefined;
const SECOND = 1e9;
const MIB = 2 ** 20;
const FOLDER = "<folder:h1>/files";

function below<T>(path: string, fields: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(fields).map(([key, one]) => [`${path}.${key}`, one]));
}

function generate(columns: Columns, base: Body = {}): Body[] {
  const entries = Object.entries(columns);
  return Array.from({ length: Math.max(...entries.map(([, { length }]) => length)) }, (_, at) => {
    const given = entries.filter(([, values]) => values[at] !== undefined);
    return merge(base, Object.fromEntries(given.map(([path, values]) => [path, values[at]])));
  });
}

const file = (kind: string, name: string, target: Body): Body => ({
  [`${kind}ID`]: `<${kind.toLowerCase()}:${name}>`,
  [`${kind}Name`]: name,
  File: { UID: "0", GID: "0", Mode: 0o444, ...target },
});
const bind = (Target: string, BindOptions: Body, more: Body = {}): Body => ({
  ...{ Type: "bind", Source: FOLDER, Target, BindOptions },
  ...more,
});

const MOUNTS = [
  bind("/m/bind", { Propagation: "rprivate", NonRecursive: true }, { Consistency: "cached" }),
  bind("/m/top", { ReadOnlyNonRecursive: true }, { ReadOnly: true }),
  bind("/m/all", { ReadOnlyForceRecursive: true, CreateMountpoint: true }, { ReadOnly: true }),
  { Type: "tmpfs", Target: "/m/tmpfs", TmpfsOptions: { SizeBytes: MIB, Mode: 0o750 } },
  {
    Type: "volume",
    Source: "data-{{.Task.Slot}}",
    Target: "/m/volume",
    VolumeOptions: {
      NoCopy: true,
      Labels: { of: "{{.Service.Name}}" },
      DriverConfig: { Name: "local", Options: { type: "tmpfs", device: "tmpfs" } },
    },
  },
  {
    Type: "volume",
    Source: "parts",
    Target: "/m/part",
    VolumeOptions: { NoCopy: true, Subpath: "part" },
  },
];

const ENV = [
  ...["REPLACED=spec", "REMOVED", "EMPTY=", "TWICE=1", "TWICE=2", "EQUALS=a=b"],
  "IDS={{.Service.ID}} {{.Node.ID}} {{.Task.ID}} {{.Task.Name}}",
  "NODE={{.Node.Hostname}} {{.Node.Platform.OS}} {{.Node.Platform.Architecture}}",
  'LABELS={{.Service.Labels}} {{index .Service.Labels "tier"}}',
  'LOGIC={{if eq .Task.Slot "1"}}first{{else}}other{{end}} {{- .Task.Slot | printf "%03s"}}',
];

const MARTIANS = "net.ipv4.conf.IFNAME.log_martians=1";
const SECCOMP = btoa('{"defaultAction":"SCMP_ACT_ALLOW"}');
const UPDATE = { Parallelism: 2, Delay: SECOND, Monitor: 2 * SECOND, MaxFailureRatio: 0.25 };

const CONTAINER: Columns = {
  Image: ["<image:configured>", "<image:configured>", _, "<image:configured>"],
  Labels: [{ replaced: "spec", "com.docker.swarm.task.name": "mine" }],
  Command: [["env", "FROM=command"], _, _, _, ["true"], ["true"]],
  Args: [_, _, script("echo out; echo err >&2"), []],
  Hostname: ["{{.Service.Name}}-{{.Task.Slot}}", "fixed.example"],
  Env: [ENV, ["SLOT={{.Task.Slot}}", "NAME={{.Task.Name}}"]],
  Dir: ["/tmp"],
  User: ["1000:1000", "root"],
  Groups: [["nogroup", "44"]],
  "Privileges.SELinuxContext": [
    { User: "u", Role: "r", Type: "t", Level: "s0" },
    { Disable: true },
  ],
  "Privileges.Seccomp": [{ Mode: "custom", Profile: SECCOMP }, { Mode: "unconfined" }],
  "Privileges.AppArmor": [{ Mode: "disabled" }, { Mode: "default" }],
  "Privileges.NoNewPrivileges": [true],
  Init: [false, _, true],
  StopSignal: ["SIGUSR1", "SIGTERM"],
  TTY: [_, true],
  OpenStdin: [_, true],
  ReadOnly: [true],
  Mounts: [MOUNTS, [{ Type: "volume", Target: "/m/anonymous" }]],
  StopGracePeriod: [3 * SECOND, 10 * SECOND],
  "Healthcheck.Test": [["CMD-SHELL", "true"], ["NONE"]],
  "Healthcheck.Interval": [SECOND],
  "Healthcheck.Timeout": [50 * SECOND],
  "Healthcheck.StartPeriod": [60 * SECOND],
  "Healthcheck.StartInterval": [SECOND],
  "Healthcheck.Retries": [9],
  Hosts: [["192.0.2.7 one", "2001:db8::7 six"], ["192.0.2.8 first second"], ["192.0.2.9 nine"]],
  "DNSConfig.Nameservers": [["<h1>"], ["<h1>"]],
  "DNSConfig.Search": [["example"], ["example"]],
  "DNSConfig.Options": [["ndots:2"], ["timeout:3"]],
  Secrets: [
    [
      file("Secret", "plain", { Name: "key", UID: "1000", Mode: 0o400 }),
      file("Secret", "filled", { Name: "/m/key" }),
    ],
  ],
  Configs: [
    [
      file("Config", "plain", { Name: "m/plain", GID: "1000", Mode: 0o640 }),
      file("Config", "filled", { Name: "/m/c" }),
    ],
  ],
  Isolation: ["default"],
  Sysctls: [{ "net.core.somaxconn": "777" }],
  CapabilityAdd: [["CAP_NET_ADMIN"], ["sys_ptrace"]],
  CapabilityDrop: [["CAP_CHOWN"], ["mknod"]],
  Ulimits: [[{ Name: "nofile", Soft: 1000, Hard: 2000 }]],
  OomScoreAdj: [100],
};

const TASK: Columns = {
  ...below("ContainerSpec", CONTAINER),
  "Resources.Limits": [{ NanoCPUs: 1.5e9, MemoryBytes: 64 * MIB, Pids: 99 }],
  "Resources.Reservations.NanoCPUs": [1e8],
  "Resources.Reservations.MemoryBytes": [16 * MIB],
  "Resources.Reservations.GenericResources": [
    [{ DiscreteResourceSpec: { Kind: "seat", Value: 2 } }],
  ],
  RestartPolicy: [
    { Condition: "on-failure", Delay: SECOND, MaxAttempts: 3, Window: 9 * SECOND },
    { Condition: "any" },
  ],
  "Placement.Constraints": [
    ["node.hostname==h1", "engine.labels.disk==ssd"],
    ["node.role!=manager"],
  ],
  "Placement.Preferences": [[{ Spread: { SpreadDescriptor: "node.labels.zone" } }]],
  "Placement.MaxReplicas": [2],
  "Placement.Platforms": [
    ["amd64", "arm64"].map((Architecture) => ({ Architecture, OS: "linux" })),
  ],
  Networks: [
    [
      { Target: "full", Aliases: ["alias"] },
      { Target: "closed", DriverOpts: { "com.docker.network.endpoint.sysctls": MARTIANS } },
    ],
    _,
    [{ Target: "full" }],
  ],
  LogDriver: [{ Name: "local", Options: { "max-file": "2" } }, { Options: { "max-size": "1m" } }],
  ForceUpdate: [1],
  Runtime: ["container"],
};

export const SERVICES: readonly Body[] = generate(
  {
    Name: ["full", "other", "vip", "plain", "job", "global-job"],
    Labels: [{ tier: "front" }],
    ...below("TaskTemplate", TASK),
    "Mode.Replicated": [{ Replicas: 1 }],
    "Mode.Global": [_, {}],
    "Mode.ReplicatedJob": [_, _, _, _, { MaxConcurrent: 1, TotalCompletions: 1 }],
    "Mode.GlobalJob": [_, _, _, _, _, {}],
    UpdateConfig: [{ ...UPDATE, FailureAction: "rollback", Order: "start-first" }, {}],
    RollbackConfig: [{ ...UPDATE, FailureAction: "continue", Order: "stop-first" }],
    "EndpointSpec.Mode": ["dnsrr"],
    "EndpointSpec.Ports": [
      [{ Name: "dns", Protocol: "udp", TargetPort: 53, PublishedPort: 8053, PublishMode: "host" }],
      _,
      [{ TargetPort: 80, PublishedPort: 8080 }],
    ],
  },
  serviceWith(""),
);

export const NETWORKS: readonly Body[] = generate({
  Name: ["full", "closed", "six"],
  Driver: ["overlay", "overlay", "overlay"],
  Scope: ["swarm"],
  Labels: [{ tier: "front" }],
  Options: [{ "com.docker.network.driver.mtu": "1400" }, _, { encrypted: "" }],
  Internal: [_, true],
  Attachable: [true],
  CheckDuplicate: [true],
  EnableIPv4: [true],
  EnableIPv6: [_, _, true],
  "IPAM.Driver": ["default"],
  "IPAM.Config": [
    [{ Subnet: "10.20.0.0/16", IPRange: "10.20.0.0/24", Gateway: "10.20.0.254" }],
    [{ Subnet: "10.21.0.0/24" }],
    [{ Subnet: "10.22.0.0/24" }],
  ],
});

export const INGRESS: Body = {
  Name: "entry",
  Driver: "overlay",
  Ingress: true,
  IPAM: { Config: [{ Subnet: "10.23.0.0/24" }] },
};

/** Secrets and configs. */
export const FILES: readonly Body[] = generate({
  Name: ["plain", "filled"],
  Labels: [{ tier: "front" }],
  Data: ["{{.Task.Slot}}\n", '{{.Task.Name}} {{env "REPLACED"}} {{secret "key"}}'].map(btoa),
  Templating: [_, { Name: "golang" }],
});

export const NODE: Body = {
  Name: "second",
  Labels: { zone: "b" },
  Role: "worker",
  Availability: "pause",
};

export const SWARM: Body = {
  Name: "default",
  Labels: { stage: "test" },
  Orchestration: { TaskHistoryRetentionLimit: 7 },
  Raft: {
    SnapshotInterval: 999,
    LogEntriesForSlowFollowers: 99,
    ElectionTick: 10,
    HeartbeatTick: 1,
  },
  Dispatcher: { HeartbeatPeriod: 20 * SECOND },
  CAConfig: { NodeCertExpiry: 48 * 3600 * SECOND },
  TaskDefaults: {},
  EncryptionConfig: { AutoLockManagers: true },
};

const addresses = (host: string): Body => ({
  ListenAddr: `${host}:2377`,
  AdvertiseAddr: `${host}:2377`,
  DataPathAddr: host,
  Availability: "drain",
});

export const INIT: Body = {
  ...addresses("<h1>"),
  DataPathPort: 7789,
  DefaultAddrPool: ["10.60.0.0/16"],
  SubnetSize: 25,
  AutoLockManagers: true,
  Spec: SWARM,
};
export const RECOVER: Body = { ...addresses("<h1>"), Availability: "", ForceNewCluster: true };
export const JOIN: Body = { ...addresses("<h2>"), RemoteAddrs: ["<h1>:2377"], JoinToken: "<join>" };
export const UNLOCK: Body = { UnlockKey: "<unlock>" };

/** Fields that are tried one at a time, because a swarm may refuse them. No task runs with them. */
export const SINGLE = {
  service: {
    Networks: [{ Target: "host" }],
    "EndpointSpec.Ports": [{ Protocol: "sctp", TargetPort: 80 }],
    ...below("TaskTemplate", {
      PluginSpec: { Name: "plugin" },
      NetworkAttachmentSpec: { ContainerID: "container" },
      Networks: [{ Target: "host", DriverOpts: { a: "b" } }],
      "Resources.SwapBytes": MIB,
      "Resources.MemorySwappiness": 1,
      "Resources.Reservations.GenericResources": [{ NamedResourceSpec: { Kind: "a", Value: "b" } }],
    }),
    ...below("TaskTemplate.ContainerSpec", {
      Isolation: "hyperv",
      "Privileges.CredentialSpec": { File: "spec.json" },
      Configs: [{ ConfigID: "<config:single>", ConfigName: "single", Runtime: {} }],
      Mounts: [{ Type: "tmpfs", Target: "/m", TmpfsOptions: { Options: [["noexec"]] } }],
      "Mounts#image": [
        { Type: "image", Source: "plain:1", Target: "/m", ImageOptions: { Subpath: "bin" } },
      ],
      "Mounts#cluster": [{ Type: "cluster", Source: "a", Target: "/m", ClusterOptions: {} }],
    }),
  },
  network: {
    Driver: "macvlan",
    Options: { "com.docker.network.driver.overlay.vxlanid_list": "5000" },
    EnableIPv4: false,
    ConfigOnly: true,
    ConfigFrom: { Network: "absent" },
    "IPAM.Options": { a: "b" },
    "IPAM.Config": [{ Subnet: "10.24.0.0/24", AuxiliaryAddresses: { a: "10.24.0.9" } }],
  },
  secret: { Driver: { Name: "vault" }, Templating: { Name: "golang", Options: { a: "b" } } },
  swarm: {
    "Raft.KeepOldSnapshots": 1,
    "Raft.ElectionTick": 20,
    "Dispatcher.RestartPeriod": 90 * SECOND,
    "TaskDefaults.LogDriver": { Name: "json-file" },
    "CAConfig#own": { SigningCACert: "no certificate", SigningCAKey: "no key" },
    "CAConfig.ForceRotate": 1,
    "CAConfig.ExternalCAs": [{ Protocol: "cfssl", URL: "https://<h1>:1" }],
  },
} satisfies Record<string, Body> as Readonly<
  Record<"service" | "network" | "secret" | "swarm", Body>
>;

/** The minor version of the API that added a field. Docker ignores it in older ones. */
const SINCE: Readonly<Record<string, number>> = {
  CreateMountpoint: 42,
  ClusterOptions: 42,
  ReadOnlyNonRecursive: 44,
  ReadOnlyForceRecursive: 44,
  StartInterval: 44,
  Seccomp: 44,
  AppArmor: 44,
  NoNewPrivileges: 44,
  Subpath: 45,
  OomScoreAdj: 46,
  EnableIPv4: 47,
  ImageOptions: 48,
  SwapBytes: 52,
  MemorySwappiness: 52,
};

/** The request without the fields that this version of the API lacks. */
export function forVersion(body: Body, apiMinor: number): Body {
  const keep = (key: string, value: unknown) => ((SINCE[key] ?? 0) > apiMinor ? undefined : value);
  return JSON.parse(JSON.stringify(body, keep)) as Body;
}
