import type { Mount, PortConfig, Privileges, Task } from "@waggle/swarm-state";
import { firstTerminalSize, followsCompose } from "@waggle/swarm-state/internal";
import type { TemplateNode } from "../../base/templates.ts";
import { oomScoreOf } from "../../execution/oom-score.ts";
import { sortInternalLast, type LocalPort, type TaskNetwork } from "../../task-networks.ts";
import type { Container } from "../engine/container.ts";
import type { MountedFile } from "../files/task-files.ts";
import { engineNetworkName } from "../networks/engine-networks.ts";
import { creatingBindOf, mountsOf } from "./mounts.ts";
import { levelOptionsOf, type Relabels } from "./selinux.ts";

/** The smallest soft memory limit that the Engine accepts. */
const SOFT_LIMIT_BYTES_MIN = 6 * 1024 * 1024;

/** Everything that is needed to create a container. */
export interface ContainerPlan {
  readonly task: Task;
  readonly node: TemplateNode;
  readonly networks: readonly TaskNetwork[];
  /** Ports that only the node's relay uses. Default: none. */
  readonly localPorts?: readonly LocalPort[];
  readonly files: readonly MountedFile[];
  /** Default: none. */
  readonly relabels?: Relabels | undefined;
  /** Minor version of the Engine's API: 41 means 1.41. */
  readonly apiMinor: number;
  readonly oomScoreBase?: number | undefined;
}

/** The `HostConfig` of a new container. `expand` replaces placeholders. */
export function hostConfigOf(plan: ContainerPlan, expand: (text: string) => string): object {
  const { task, files, relabels } = plan;
  const { container, limits, logDriver } = task.spec;
  const { mounts = [] } = container;
  const size = firstTerminalSize(task.service);
  const bindOf = (mount: Mount): string | undefined =>
    task.newPaths?.includes(mount.source) === true || relabels?.has(mount.target) === true
      ? creatingBindOf(mount, relabels?.get(mount.target))
      : undefined;
  return {
    // The managers restart tasks.
    RestartPolicy: { Name: "no" },
    NetworkMode: networkModeOf(plan),
    PortBindings: bindingsOf(plan),
    ...mountsOf(
      mounts.filter((mount) => bindOf(mount) === undefined),
      expand,
    ),
    // Only binds, not mounts, support the option `z`, which labels files for SELinux.
    Binds: [
      ...files.map(({ source, target }) => `${source}:${target}:ro,z`),
      ...mounts.flatMap((mount) => bindOf(mount) ?? []),
    ],
    ...(size && { ConsoleSize: [size.rows, size.columns] }),
    ReadonlyRootfs: container.readOnly,
    ...(container.init === undefined ? {} : { Init: container.init }),
    // 0 means unlimited.
    Memory: limits.memoryBytes,
    ...softLimitOf(task),
    NanoCpus: limits.nanoCpus,
    // In Podman, 0 would allow no process at all.
    ...(limits.pids === undefined || limits.pids === 0 ? {} : { PidsLimit: limits.pids }),
    OomScoreAdj: oomScoreOf(container.oomScoreAdjust, plan.oomScoreBase),
    Ulimits: (container.ulimits ?? []).map(({ name, soft, hard }) => ({
      Name: name,
      Soft: soft,
      Hard: hard,
    })),
    Sysctls: container.sysctls ?? {},
    Privileged: container.privileged === true,
    ...(container.hostPid === true && { PidMode: "host" }),
    Devices: (container.devices ?? []).map(({ source, target, permissions }) => ({
      PathOnHost: source,
      PathInContainer: target || source,
      CgroupPermissions: permissions || "rwm",
    })),
    CapAdd: container.capabilityAdd ?? [],
    CapDrop: container.capabilityDrop ?? [],
    GroupAdd: container.groups ?? [],
    SecurityOpt: [
      ...securityOptionsOf(container.privileges ?? {}),
      ...levelOptionsOf(task, relabels),
    ],
    ExtraHosts: (container.hosts ?? []).flatMap(extraHostsOf),
    ...dnsOf(plan),
    // Without a name, the options apply to the Engine's default driver.
    ...(logDriver === undefined
      ? {}
      : { LogConfig: { Type: logDriver.name, Config: logDriver.options } }),
  };
}

/**
 * The soft memory limit for a reservation. In Docker Swarm only the scheduler uses reservations;
 * under Compose the kernel does too.
 */
function softLimitOf({ service, spec: { limits, reservations } }: Task): object {
  const bytes = Math.min(reservations.memoryBytes, limits.memoryBytes || Infinity);
  return followsCompose(service) && bytes >= SOFT_LIMIT_BYTES_MIN
    ? { MemoryReservation: bytes }
    : {};
}

function networkModeOf({ task, networks }: ContainerPlan): string {
  const [first] = sortInternalLast(networks);
  if (first !== undefined) return engineNetworkName(first.networkId);
  return task.spec.container.engineNetwork ?? "default";
}

/**
 * The DNS servers of one network come first. They resolve the service names of all networks of the
 * task.
 */
function dnsOf({ task, networks }: ContainerPlan): object {
  const { servers = [], search = [], options = [] } = task.spec.container.dns ?? {};
  const own = sortInternalLast(networks)[0]?.dnsServers ?? [];
  return { Dns: [...own, ...servers], DnsSearch: search, DnsOptions: options };
}

function bindingsOf({
  task,
  localPorts = [],
}: ContainerPlan): Readonly<Record<string, readonly object[]>> {
  const bindings: Record<string, object[]> = {};
  for (const port of task.hostPorts ?? []) {
    const HostPort = port.publishedPort === 0 ? "" : String(port.publishedPort);
    (bindings[portKey(port)] ??= []).push({ HostIp: port.address, HostPort });
  }
  for (const port of localPorts) {
    (bindings[portKey(port)] ??= []).push({
      HostIp: "127.0.0.1",
      HostPort: String(port.localPort),
    });
  }
  return bindings;
}

/** Converts `192.0.2.1 name other` to `name:192.0.2.1` and `other:192.0.2.1`. */
function extraHostsOf(line: string): readonly string[] {
  const [address = "", ...names] = line.trim().split(/\s+/);
  return names.map((name) => `${name}:${address}`);
}

function securityOptionsOf(privileges: Privileges): readonly string[] {
  const { noNewPrivileges, seccomp, appArmor, seLinux } = privileges;
  const options: string[] = [];
  if (noNewPrivileges === true) options.push("no-new-privileges=true");
  if (seccomp?.mode === "unconfined") options.push("seccomp=unconfined");
  if (seccomp?.mode === "custom") options.push(`seccomp=${seccomp.profile}`);
  if (appArmor === "disabled") options.push("apparmor=unconfined");
  if (seLinux?.disable === true) options.push("label=disable");
  else if (seLinux !== undefined) {
    for (const name of ["user", "role", "type", "level"] as const) {
      if (seLinux[name] !== "") options.push(`label=${name}:${seLinux[name]}`);
    }
  }
  return options;
}

/** The Engine's key of a container port, e.g. `80/tcp`. */
export function portKey({
  targetPort,
  protocol,
}: Pick<PortConfig, "targetPort" | "protocol">): string {
  return `${targetPort}/${protocol}`;
}

/** The ports with their numbers on this host. For port 0 the Engine chose one. */
export function publishedPorts(
  wanted: readonly PortConfig[],
  { ports }: Pick<Container, "ports">,
): readonly PortConfig[] {
  const taken = new Set(wanted.map((port) => `${portKey(port)} ${port.publishedPort}`));
  return wanted.flatMap((port) => {
    if (port.publishedPort !== 0) return [port];
    const key = portKey(port);
    const publishedPort = ports.get(key)?.find((number) => !taken.has(`${key} ${number}`));
    if (publishedPort === undefined) return [];
    taken.add(`${key} ${publishedPort}`);
    return [{ ...port, publishedPort }];
  });
}
