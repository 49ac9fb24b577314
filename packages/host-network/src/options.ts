import type { HostNetworkClock } from "./clock.ts";
import { checkInteger, invalid, isIpAddress } from "./core/check-values.ts";
import { isKey } from "./core/encryption.ts";
import { canonical } from "./core/ipv6.ts";
import { VXLAN_PORT_DEFAULT, WIREGUARD_PORT_DEFAULT } from "./limits.ts";
import type { HostSystem } from "./system.ts";

/** Receives log messages. */
export interface HostNetworkLogger {
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** A program that answers DNS queries with the last names while no process manages the networks. */
export interface FallbackDnsOptions {
  /** Absolute path of the file for the names. The fallback DNS server ends when it is deleted. */
  readonly file: string;
  /** A program that calls `runFallbackDns` with its further arguments. */
  readonly command: readonly [string, ...string[]];
}

/** Options of {@link createHostNetwork}. */
export interface HostNetworkOptions {
  /** This host's address for the other hosts: IPv4 on all hosts, or IPv6 on all. */
  readonly underlayAddress: string;
  /** UDP port of the VXLAN tunnels, the same on all hosts. Default: 4789. */
  readonly vxlanPort?: number;
  /** UDP port of WireGuard, for encrypted networks, the same on all hosts. Default: 4788. */
  readonly wireGuardPort?: number;
  /**
   * The WireGuard private key, in base64. The key of a device that an earlier process left takes
   * precedence. Default: a new key, which therefore changes with each reboot.
   */
  readonly wireGuardKey?: string | undefined;
  /** Called at the start with the private key in use, if this host supports encrypted networks. */
  readonly onWireGuardKey?: (privateKey: string) => void;
  /**
   * Name of the nftables table: lower-case letters, digits and `_`, up to 24 characters. Two
   * processes that use this package on one host need different names. Default: `waggle`.
   */
  readonly table?: string;
  /** Prefix of network device names: 1 to 4 lower-case letters or digits. Default: `wgl`. */
  readonly devicePrefix?: string;
  /**
   * DNS servers for external names, as `ADDRESS` or `ADDRESS:PORT`. Default: those of this host.
   */
  readonly resolvers?: readonly string[];
  /**
   * A fallback DNS server that starts when this process is killed, or closes with `keep`. Default:
   * none.
   */
  readonly standIn?: FallbackDnsOptions;
  /**
   * Whether the rest of a change is applied if an item is invalid, unsupported, or in conflict with
   * another one. That item then waits in `obstacles`. Default: no, the whole change is refused.
   */
  readonly partial?: boolean;
  /** Default: the system clock. */
  readonly clock?: HostNetworkClock;
  /** Default: no logging. */
  readonly logger?: HostNetworkLogger;
  /** Runs programs and changes settings. Default: on this machine. */
  readonly system?: HostSystem;
}

/** The options with defaults filled in. */
export type CheckedOptions = Required<
  Pick<
    HostNetworkOptions,
    "underlayAddress" | "vxlanPort" | "wireGuardPort" | "table" | "devicePrefix"
  >
>;

/** @throws HostNetworkError `invalid-argument` that names the option. */
export function checkOptions(options: HostNetworkOptions): CheckedOptions {
  const { underlayAddress, vxlanPort = VXLAN_PORT_DEFAULT } = options;
  const {
    table = "waggle",
    devicePrefix = "wgl",
    wireGuardPort = WIREGUARD_PORT_DEFAULT,
  } = options;
  if (!isIpAddress(underlayAddress)) {
    throw invalid(`underlayAddress must be an IP address, not ${underlayAddress}`);
  }
  if (options.wireGuardKey !== undefined && !isKey(options.wireGuardKey)) {
    throw invalid("wireGuardKey must be 32 bytes in base64");
  }
  checkInteger("vxlanPort", vxlanPort, [1, 65_535]);
  checkInteger("wireGuardPort", wireGuardPort, [1, 65_535]);
  if (!/^[a-z][a-z0-9_]{0,23}$/.test(table)) {
    throw invalid(`table must be a name of lower-case letters, digits and _, not "${table}"`);
  }
  if (!/^[a-z][a-z0-9]{0,3}$/.test(devicePrefix)) {
    throw invalid(
      `devicePrefix must be 1 to 4 lower-case letters or digits, not "${devicePrefix}"`,
    );
  }
  return {
    underlayAddress: canonical(underlayAddress),
    vxlanPort,
    wireGuardPort,
    table,
    devicePrefix,
  };
}
