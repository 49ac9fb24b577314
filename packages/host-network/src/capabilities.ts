import { usesWireGuard } from "./core/encryption.ts";
import { bridgeTable } from "./core/table-bridge.ts";
import { ipv4Table, tableCommands, type TableDefinition, type TableOptions } from "./core/table.ts";
import { HostNetworkError } from "./errors.ts";
import type { HostSystem } from "./system.ts";
import type { OverlayNetwork } from "./types.ts";

/**
 * A missing prerequisite, for programs that suggest a command to install it. Package names are
 * Debian's.
 */
export type MissingPart =
  | { readonly kind: "package" | "kernel-module"; readonly name: string }
  | { readonly kind: "root" };

/** Why a host does not support something. */
interface UnsupportedReason {
  readonly reason: string;
  readonly missing?: MissingPart;
}

/** What this host supports. */
export interface HostCapabilities {
  /**
   * Largest MTU of a plain overlay network that this host can carry. With encryption, it is up to
   * 15 bytes less, which leaves room for WireGuard's padding. Absent without overlay networks.
   */
  readonly mtu?: number;
  /** Whether it supports overlay networks. */
  readonly overlay: boolean;
  /** Why not, and how to fix it: a message for users. */
  readonly reason?: string;
  /** The machine-readable form of `reason`, if a package, a kernel module or root would help. */
  readonly missing?: MissingPart;
  /** Whether networks can have IPv6. Absent without `overlay`. */
  readonly ipv6?: boolean;
  /**
   * If this host supports encrypted networks, its public key: other hosts need it as `hostKey` of
   * this host's members. It can change with each process. Otherwise the reason. Absent without
   * `overlay`.
   */
  readonly encryption?: {
    readonly publicKey?: string;
    readonly reason?: string;
    readonly missing?: MissingPart;
  };
}

/** The programs that overlay networks need, and the Debian package of each. */
const PACKAGES = { ip: "iproute2", bridge: "iproute2", nft: "nftables" } as const;

/** Tests whether this host supports overlay networks. Leaves no changes. */
export async function probeCapabilities(
  system: HostSystem,
  options: TableOptions & { readonly devicePrefix: string },
): Promise<HostCapabilities> {
  // Missing rights come before missing programs: a user's PATH may lack programs that root has.
  const lack =
    (await missingProgram(system, "ip")) ??
    (await missingTunnels(system, options)) ??
    (await missingProgram(system, "bridge")) ??
    (await missingProgram(system, "nft")) ??
    (await missingTableFeature(system, options));
  return lack === undefined ? { overlay: true } : { overlay: false, ...lack };
}

/**
 * @throws HostNetworkError `unsupported` if the network needs something that this host does not
 *   have.
 */
export function mustBeSupported(
  network: OverlayNetwork,
  { encryption, ipv6 = false }: HostCapabilities,
): void {
  const { id, ipv6Subnet } = network;
  const refuse = (reason: string): never => {
    const message = `this host does not support network ${id}; nothing was changed. ${reason}`;
    throw new HostNetworkError("unsupported", message);
  };
  if (usesWireGuard(network) && encryption?.reason !== undefined) refuse(encryption.reason);
  if (ipv6Subnet !== undefined && !ipv6) refuse("Its kernel has no IPv6.");
}

/** Whether the kernel has IPv6. It may be switched off for the host's own devices. */
export async function hasIpv6(system: HostSystem): Promise<boolean> {
  return (await system.readSetting("net/ipv6/conf/all/forwarding")) !== undefined;
}

/**
 * Why this host does not support encrypted networks, and what to do. `undefined` if it does. Leaves
 * no changes.
 */
export async function missingWireGuard(
  system: HostSystem,
  devicePrefix: string,
): Promise<UnsupportedReason | undefined> {
  const works = async (program: string, ...args: string[]): Promise<boolean> =>
    (await system.run(program, args)).exitCode === 0;
  if (!(await hasIpv6(system))) {
    const reason =
      "The kernel has no IPv6, which WireGuard uses internally: remove the boot option ipv6.disable.";
    return { reason };
  }
  if (!(await works("wg", "--version"))) {
    const reason = "The program wg is missing: install wireguard-tools.";
    return { reason, missing: { kind: "package", name: "wireguard-tools" } };
  }
  const script = "test -c /dev/net/tun && command -v setsid && command -v wireguard-go";
  if (await works("sh", "-c", script)) return undefined;
  const device = `${devicePrefix}e0probe`;
  // If adding fails, the device may already exist: another process is probing, or an earlier one
  // left it behind.
  const wasAdded = await works("ip", "link", "add", device, "type", "wireguard");
  if ((await works("ip", "link", "del", device)) || wasAdded) return undefined;
  const reason =
    "The kernel does not support WireGuard: load its module wireguard, or install wireguard-go, which needs /dev/net/tun.";
  return { reason, missing: { kind: "kernel-module", name: "wireguard" } };
}

async function missingProgram(
  system: HostSystem,
  program: keyof typeof PACKAGES,
): Promise<UnsupportedReason | undefined> {
  const { exitCode, errors } = await system.run(program, ["-V"]);
  if (exitCode === 0) return undefined;
  const name = PACKAGES[program];
  const reason = `The program ${program} cannot be run (${errors.trim()}): install ${name}.`;
  return { reason, missing: { kind: "package", name } };
}

async function missingTunnels(
  system: HostSystem,
  options: { readonly devicePrefix: string; readonly vxlanPort: number },
): Promise<UnsupportedReason | undefined> {
  const device = `${options.devicePrefix}x-probe`;
  const port = String(options.vxlanPort);
  const add = ["link", "add", device, "type", "vxlan", "id", "1", "dstport", port];
  const { exitCode, errors } = await system.run("ip", add);
  // If another device has this id, VXLAN works.
  if (exitCode === 0 || errors.includes("File exists")) {
    await system.run("ip", ["link", "del", device]);
    return undefined;
  }
  const errorText = errors.trim().replaceAll("\n", " ");
  if (/not permitted/i.test(errorText)) {
    const reason = "Creating network devices requires root or the capability CAP_NET_ADMIN.";
    return { reason, missing: { kind: "root" } };
  }
  const reason = `The kernel does not support VXLAN (${errorText}): load or install its module vxlan.`;
  return { reason, missing: { kind: "kernel-module", name: "vxlan" } };
}

/** Whether nftables can filter the frames of bridges. */
export async function canIsolate(
  system: HostSystem,
  options: { readonly table: string; readonly devicePrefix: string },
): Promise<boolean> {
  return (await tryTable(system, bridgeTable(options))) === undefined;
}

/** Returns the error with which nftables would refuse the table. Leaves no changes. */
async function tryTable(system: HostSystem, table: TableDefinition): Promise<string | undefined> {
  const commands = tableCommands({ ...table, table: `${table.table}_probe` });
  const input = `${commands.join("\n")}\n`;
  const { exitCode, errors } = await system.run("nft", ["-c", "-f", "-"], input);
  return exitCode === 0 ? undefined : errors.split("\n", 1).join("");
}

async function missingTableFeature(
  system: HostSystem,
  options: TableOptions,
): Promise<UnsupportedReason | undefined> {
  const errorText = await tryTable(system, ipv4Table(options));
  if (errorText === undefined) return undefined;
  const reason = `nftables does not support a required feature (${errorText}): use Linux 5.9 and nft 1.0.2 or later.`;
  return { reason };
}
