import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { RecordCodec } from "../../src/json/record.ts";
import {
  containerSpec,
  dnsConfig,
  healthConfig,
  ulimit,
} from "../../src/objects/container-spec.ts";
import { endpointSpec, portConfig } from "../../src/objects/endpoint-spec.ts";
import { configReference, fileTarget, secretReference } from "../../src/objects/file-reference.ts";
import { configSpec, secretSpec, templating } from "../../src/objects/file-spec.ts";
import {
  bindOptions,
  mount,
  tmpfsOptions,
  volumeDriver,
  volumeOptions,
} from "../../src/objects/mount.ts";
import { discreteResource, reservedResource } from "../../src/objects/generic-resource.ts";
import { ipam, ipamConfig, networkRequest } from "../../src/objects/network-spec.ts";
import { nodeSpec } from "../../src/objects/node.ts";
import {
  placement,
  placementPreference,
  platform,
  spreadOver,
} from "../../src/objects/placement.ts";
import {
  appArmorOptions,
  privileges,
  seccompOptions,
  seLinuxContext,
} from "../../src/objects/privileges.ts";
import { limit, reservation, resources } from "../../src/objects/resources.ts";
import { restartPolicy } from "../../src/objects/restart-policy.ts";
import {
  globalJob,
  globalService,
  modeFields,
  replicatedJob,
  replicatedService,
} from "../../src/objects/service-mode.ts";
import { serviceFields } from "../../src/objects/service-spec.ts";
import { initFields, joinRequest, unlockRequest } from "../../src/objects/swarm-requests.ts";
import {
  caConfig,
  dispatcherConfig,
  encryptionConfig,
  orchestrationConfig,
  raftConfig,
  swarmFields,
  taskDefaults,
} from "../../src/objects/swarm-spec.ts";
import { logDriver, networkAttachment, taskTemplate } from "../../src/objects/task-spec.ts";
import { updateConfig } from "../../src/objects/update-config.ts";

/** Every field that the Engine API 1.55 has in what clients post for a swarm. */
type Outcomes = Pick<RecordCodec<object>, "name" | "outcomes">;

const docker: readonly (readonly [table: Outcomes, fields: string])[] = [
  [
    serviceFields,
    "Name Labels TaskTemplate Mode UpdateConfig RollbackConfig Networks EndpointSpec",
  ],
  [modeFields, "Replicated Global ReplicatedJob GlobalJob"],
  [replicatedService, "Replicas"],
  [globalService, ""],
  [replicatedJob, "MaxConcurrent TotalCompletions"],
  [globalJob, ""],
  [updateConfig, "Parallelism Delay FailureAction Monitor MaxFailureRatio Order"],
  [endpointSpec, "Mode Ports"],
  [portConfig, "Name Protocol TargetPort PublishedPort PublishMode"],
  [
    taskTemplate,
    "ContainerSpec PluginSpec NetworkAttachmentSpec Resources RestartPolicy Placement Networks" +
      " LogDriver ForceUpdate Runtime",
  ],
  [networkAttachment, "Target Aliases DriverOpts"],
  [logDriver, "Name Options"],
  [resources, "Limits Reservations SwapBytes MemorySwappiness"],
  [limit, "NanoCPUs MemoryBytes Pids"],
  [reservation, "NanoCPUs MemoryBytes GenericResources"],
  [reservedResource, "NamedResourceSpec DiscreteResourceSpec"],
  [discreteResource, "Kind Value"],
  [restartPolicy, "Condition Delay MaxAttempts Window"],
  [placement, "Constraints Preferences MaxReplicas Platforms"],
  [placementPreference, "Spread"],
  [spreadOver, "SpreadDescriptor"],
  [platform, "Architecture OS"],
  [
    containerSpec,
    "Image Labels Command Args Hostname Env Dir User Groups Privileges Init StopSignal TTY OpenStdin" +
      " ReadOnly Mounts StopGracePeriod Healthcheck Hosts DNSConfig Secrets Configs Isolation Sysctls" +
      " CapabilityAdd CapabilityDrop Ulimits OomScoreAdj",
  ],
  [privileges, "CredentialSpec SELinuxContext Seccomp AppArmor NoNewPrivileges"],
  [seLinuxContext, "Disable User Role Type Level"],
  [seccompOptions, "Mode Profile"],
  [appArmorOptions, "Mode"],
  [healthConfig, "Test Interval Timeout StartPeriod StartInterval Retries"],
  [dnsConfig, "Nameservers Search Options"],
  [ulimit, "Name Soft Hard"],
  [secretReference, "File SecretID SecretName"],
  [configReference, "File Runtime ConfigID ConfigName"],
  [fileTarget, "Name UID GID Mode"],
  [
    mount,
    "Type Source Target ReadOnly Consistency BindOptions VolumeOptions ImageOptions TmpfsOptions" +
      " ClusterOptions",
  ],
  [
    bindOptions,
    "Propagation NonRecursive CreateMountpoint ReadOnlyNonRecursive ReadOnlyForceRecursive",
  ],
  [volumeOptions, "NoCopy Labels Subpath DriverConfig"],
  [volumeDriver, "Name Options"],
  [tmpfsOptions, "SizeBytes Mode Options"],
  [secretSpec, "Name Labels Data Driver Templating"],
  [configSpec, "Name Labels Data Templating"],
  [templating, "Name Options"],
  [
    networkRequest,
    "Name Driver Scope IPAM EnableIPv4 EnableIPv6 Internal Attachable Ingress ConfigOnly ConfigFrom" +
      " Options Labels CheckDuplicate",
  ],
  [ipam, "Driver Options Config"],
  [ipamConfig, "Subnet IPRange Gateway AuxiliaryAddresses"],
  [nodeSpec, "Name Labels Role Availability"],
  [
    initFields,
    "ListenAddr AdvertiseAddr DataPathAddr DataPathPort ForceNewCluster Spec AutoLockManagers" +
      " Availability DefaultAddrPool SubnetSize",
  ],
  [joinRequest, "ListenAddr AdvertiseAddr DataPathAddr RemoteAddrs JoinToken Availability"],
  [unlockRequest, "UnlockKey"],
  [swarmFields, "Name Labels Orchestration Raft Dispatcher CAConfig TaskDefaults EncryptionConfig"],
  [orchestrationConfig, "TaskHistoryRetentionLimit"],
  [
    raftConfig,
    "SnapshotInterval KeepOldSnapshots LogEntriesForSlowFollowers ElectionTick HeartbeatTick",
  ],
  [dispatcherConfig, "HeartbeatPeriod RestartPeriod"],
  [caConfig, "NodeCertExpiry ExternalCAs SigningCACert SigningCAKey ForceRotate"],
  [taskDefaults, "LogDriver"],
  [encryptionConfig, "AutoLockManagers"],
];

/** Every query parameter that the command line of Docker 28 and 29 sends for a swarm, and those of `swarm-node ca`. */
const parameters: Readonly<Record<string, string>> = {
  "POST /swarm/leave": "force",
  "POST /swarm/update":
    "version rotateWorkerToken rotateManagerToken rotateManagerUnlockKey rotateCompromisedRoot",
  "POST /swarm/finish-upgrade": "force",
  "POST /swarm/restore": "listenAddr advertiseAddr availability withoutNodes dryRun",
  "POST /nodes/:id/check-path": "to",
  "GET /nodes": "filters limit after",
  "POST /nodes/:id/update": "version",
  "DELETE /nodes/:id": "force",
  "GET /services": "filters status limit after",
  "GET /services/:id": "insertDefaults",
  "POST /services/:id/update": "version registryAuthFrom rollback",
  "GET /services/:id/logs": "stdout stderr follow tail since timestamps details",
  "GET /tasks": "filters limit after",
  "GET /tasks/:id/logs": "stdout stderr follow tail since timestamps details",
  "GET /secrets": "filters",
  "POST /secrets/:id/update": "version",
  "GET /configs": "filters",
  "POST /configs/:id/update": "version",
};

const words = (text: string): string[] => text.split(" ").filter((word) => word !== "");

test.each(docker.map(([codec, fields]) => [codec.name, codec, fields] as const))(
  "%s handles each of Docker's fields",
  (_name, { outcomes }, fields) => {
    expect([...outcomes.keys()].sort()).toEqual(words(fields).sort());
  },
);

test("the exported types name each supported field", () => {
  const folder = new URL("../../src/types/", import.meta.url);
  const source = readdirSync(folder).map((file) => readFileSync(new URL(file, folder), "utf8"));
  const named = new Set(source.join().match(/\w+(?=\??:|")/g));
  const missing = docker.flatMap(([{ outcomes }]) =>
    [...outcomes].filter(([field, outcome]) => outcome === "done" && !named.has(field)),
  );
  // The first has no supported fields of its own, and the client takes the second as an argument.
  expect(missing.map(([field]) => field).sort()).toEqual(["TaskDefaults", "UnlockKey"]);
});

test("the page lists how each field and parameter is handled", async () => {
  const fields = docker.flatMap(([{ name, outcomes }]) =>
    [...outcomes].map(([field, outcome]) => [`\`${name}\``, `\`${field}\``, outcome]),
  );
  const routes = Object.entries(parameters).map(([route, names]) => [
    `\`${route}\``,
    words(names)
      .map((name) => `\`${name}\``)
      .join(" "),
  ]);
  const page = [
    "# Fields of requests",
    "What becomes of each field that Docker's clients can send for a swarm. Requests with a refused field get status 501, and nothing changes. Zero\nvalues are accepted, because clients send them. Fields that Docker's API does not define are ignored. The answers to creating or updating a service,\nand to creating a network, name them in their warnings.",
    renderTable(["object", "field", "result"], fields),
    "## Query parameters",
    "All of these are supported. Others are ignored. Only the routes with a dry run (`/swarm/recover`, `/swarm/restore`, `/services/rebalance`) refuse\nunknown parameters and fields, with status 400.",
    renderTable(["route", "parameters"], routes),
    "",
  ].join("\n\n");
  // `vitest run --update` writes the page.
  await expect(page.trimEnd() + "\n").toMatchFileSnapshot("../../docs/requests.md");
});

/** A Markdown table as the formatter writes it. */
function renderTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, column) =>
    Math.max(...[title, ...rows.map((row) => row[column]!)].map((cell) => cell.length)),
  );
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(" | ")} |`;
  return [head, widths.map((width) => "-".repeat(width)), ...rows].map(line).join("\n");
}
