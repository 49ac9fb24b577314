import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import "../../src/index.ts";
import { tables } from "../../src/json/record.ts";

/** Every field that the Engine API 1.55 has in what clients post for a swarm. */
const docker: readonly (readonly [table: string, fields: string])[] = [
  [
    "ServiceSpec",
    "Name Labels TaskTemplate Mode UpdateConfig RollbackConfig Networks EndpointSpec",
  ],
  ["ServiceMode", "Replicated Global ReplicatedJob GlobalJob"],
  ["ReplicatedService", "Replicas"],
  ["GlobalService", ""],
  ["ReplicatedJob", "MaxConcurrent TotalCompletions"],
  ["GlobalJob", ""],
  ["UpdateConfig", "Parallelism Delay FailureAction Monitor MaxFailureRatio Order"],
  ["EndpointSpec", "Mode Ports"],
  ["PortConfig", "Name Protocol TargetPort PublishedPort PublishMode HostIP"],
  [
    "TaskSpec",
    "ContainerSpec PluginSpec NetworkAttachmentSpec Resources RestartPolicy Placement Networks" +
      " LogDriver ForceUpdate Runtime",
  ],
  ["NetworkAttachmentConfig", "Target Aliases DriverOpts"],
  ["Driver", "Name Options"],
  ["ResourceRequirements", "Limits Reservations SwapBytes MemorySwappiness"],
  ["Limit", "NanoCPUs MemoryBytes Pids"],
  ["Resources", "NanoCPUs MemoryBytes GenericResources"],
  ["GenericResource", "NamedResourceSpec DiscreteResourceSpec"],
  ["DiscreteGenericResource", "Kind Value"],
  ["RestartPolicy", "Condition Delay MaxAttempts Window"],
  ["Placement", "Constraints Preferences MaxReplicas Platforms"],
  ["PlacementPreference", "Spread"],
  ["SpreadOver", "SpreadDescriptor"],
  ["Platform", "Architecture OS"],
  [
    "ContainerSpec",
    "Image Labels Command Args Hostname Env Dir Bundle User Groups Privileges Init StopSignal TTY OpenStdin" +
      " ReadOnly Mounts StopGracePeriod Healthcheck Hosts DNSConfig Secrets Configs Isolation Sysctls" +
      " CapabilityAdd CapabilityDrop Ulimits OomScoreAdj Privileged HostPID Devices ImageCopy",
  ],
  ["DeviceMapping", "PathOnHost PathInContainer CgroupPermissions"],
  ["Privileges", "CredentialSpec SELinuxContext Seccomp AppArmor NoNewPrivileges"],
  ["SELinuxContext", "Disable User Role Type Level"],
  ["SeccompOpts", "Mode Profile"],
  ["AppArmorOpts", "Mode"],
  ["HealthConfig", "Test Interval Timeout StartPeriod StartInterval Retries"],
  ["DNSConfig", "Nameservers Search Options"],
  ["Ulimit", "Name Soft Hard"],
  ["SecretReference", "File SecretID SecretName"],
  ["ConfigReference", "File Runtime ConfigID ConfigName"],
  ["FileTarget", "Name UID GID Mode"],
  [
    "Mount",
    "Type Source Target ReadOnly Consistency BindOptions VolumeOptions ImageOptions TmpfsOptions" +
      " ClusterOptions",
  ],
  [
    "BindOptions",
    "Propagation NonRecursive CreateMountpoint ReadOnlyNonRecursive ReadOnlyForceRecursive",
  ],
  ["VolumeOptions", "NoCopy Labels Subpath DriverConfig"],
  ["TmpfsOptions", "SizeBytes Mode Options"],
  ["SecretSpec", "Name Labels Data Driver Templating"],
  ["ConfigSpec", "Name Labels Data Templating"],
  ["Templating", "Name Options"],
  [
    "NetworkCreateRequest",
    "Name Driver Scope IPAM EnableIPv4 EnableIPv6 Internal Attachable Ingress ConfigOnly ConfigFrom" +
      " Options Labels CheckDuplicate",
  ],
  ["IPAM", "Driver Options Config"],
  ["IPAMConfig", "Subnet IPRange Gateway AuxiliaryAddresses"],
  ["NodeSpec", "Name Labels Role Availability"],
  [
    "InitRequest",
    "ListenAddr AdvertiseAddr DataPathAddr DataPathPort ForceNewCluster Spec AutoLockManagers" +
      " Availability DefaultAddrPool SubnetSize EncryptNetworks",
  ],
  ["JoinRequest", "ListenAddr AdvertiseAddr DataPathAddr RemoteAddrs JoinToken Availability"],
  ["UnlockRequest", "UnlockKey"],
  [
    "SwarmSpec",
    "Name Labels Orchestration Raft Dispatcher CAConfig TaskDefaults PinVolumes TrustedProxies" +
      " EncryptNetworks ExpectBackup EncryptionConfig",
  ],
  ["OrchestrationConfig", "TaskHistoryRetentionLimit"],
  [
    "RaftConfig",
    "SnapshotInterval KeepOldSnapshots LogEntriesForSlowFollowers ElectionTick HeartbeatTick",
  ],
  ["DispatcherConfig", "HeartbeatPeriod RestartPeriod"],
  ["CAConfig", "NodeCertExpiry ExternalCAs SigningCACert SigningCAKey ForceRotate"],
  ["TaskDefaults", "LogDriver"],
  ["TrustedProxies", "Subnets ProxyProtocol"],
  ["EncryptionConfig", "AutoLockManagers"],
];

/**
 * Every query parameter that the command line of Docker 28 and 29 sends for a swarm, and those of
 * `swarm-node ca` and `swarm-node deploy`.
 */
const parameters: Readonly<Record<string, string>> = {
  "POST /swarm/leave": "force",
  "POST /swarm/update":
    "version rotateWorkerToken rotateManagerToken rotateManagerUnlockKey rotateCompromisedRoot",
  "GET /nodes": "filters limit after",
  "POST /nodes/:id/update": "version",
  "DELETE /nodes/:id": "force",
  "GET /services": "filters status limit after",
  "GET /services/:id": "insertDefaults",
  "POST /services/:id/update": "version registryAuthFrom rollback",
  "GET /services/:id/logs": "stdout stderr follow tail since timestamps details",
  "GET /tasks": "filters limit after",
  "GET /tasks/:id/logs": "stdout stderr follow tail since timestamps details masked",
  "GET /secrets": "filters",
  "POST /secrets/:id/update": "version",
  "GET /configs": "filters",
  "POST /configs/:id/update": "version",
};

const words = (text: string): string[] => text.split(" ").filter((word) => word !== "");

const handled = docker.flatMap(([name]) => tables.filter((table) => table.name === name));

test.each(docker)("%s handles each of Docker's fields", (name, fields) => {
  const { outcomes } = tables.find((table) => table.name === name)!;
  expect([...outcomes.keys()].sort()).toEqual(words(fields).sort());
});

test("the exported types name each supported field", () => {
  const folder = new URL("../../../client/src/types/", import.meta.url);
  const source = readdirSync(folder).map((file) => readFileSync(new URL(file, folder), "utf8"));
  const named = new Set(source.join().match(/\w+(?=\??:|")/g));
  const missing = handled.flatMap(({ outcomes }) =>
    [...outcomes].filter(([field, outcome]) => outcome === "done" && !named.has(field)),
  );
  // The first has no supported fields of its own, and the client takes the second as an argument.
  expect(missing.map(([field]) => field).sort()).toEqual(["TaskDefaults", "UnlockKey"]);
});

test("the page lists how each field and parameter is handled", async () => {
  const fields = handled.flatMap(({ name, outcomes }) =>
    [...outcomes].map(([field, outcome]) => [`\`${name}\``, `\`${field}\``, outcome]),
  );
  const requests = Object.entries(parameters).map(([request, names]) => [
    `\`${request}\``,
    words(names)
      .map((name) => `\`${name}\``)
      .join(" "),
  ]);
  const page = [
    "# Request fields",
    "This page lists how Waggle handles each field that Docker's clients can send for a swarm. Requests with a refused field get status 501, and nothing changes. Zero\nvalues are accepted, because clients send them. Fields that Docker's API does not define are ignored. The responses to creating or updating a service,\nand to creating a network, name them in their warnings.",
    renderTable(["object", "field", "result"], fields),
    "## Query parameters",
    "Docker's endpoints support these parameters and ignore all others. Waggle's own endpoints have [a separate reference](endpoints.md), which marks\nthose that reject unknown parameters.",
    renderTable(["request", "parameters"], requests),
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
