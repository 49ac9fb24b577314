import { closeSync, openSync, readSync } from "node:fs";
import { constants, endianness, networkInterfaces } from "node:os";
import type { HostRoute } from "@waggle/swarm-state";
import {
  formatIpv4,
  formatIpv6,
  HOST_ROUTES_MAX,
  parseIpv4,
  parseIpv6,
} from "@waggle/swarm-state/internal";
import { isWaggleDevice } from "../base/addresses.ts";
import { codeOf } from "../base/errors.ts";
import { ROUTE_TABLE_BYTES_MAX } from "../task-networks/limits.ts";

/**
 * Routes with shorter prefixes are ignored: they merely override the default route, as with VPNs.
 */
const PREFIX_LENGTH_MIN = 8;
/** Flags of IPv6 routes that lead to no other machine: `RTF_REJECT`, `RTF_ANYCAST`, `RTF_LOCAL`. */
const NON_FORWARDING_FLAGS = 0x200 | 0x10_0000 | 0x8000_0000;
/** The IPv6 addresses that networks can have: `2000::/3` and `fc00::/7`. */
const UNICAST = /^([23][0-9a-f]|f[cd])[0-9a-f]{2}:/;

/**
 * The IPv4 subnets and routes of this machine, without those of the swarm's networks. Only for
 * Linux.
 */
export function readKernelRoutes(): readonly HostRoute[] {
  const subnets = readInterfaces().flatMap(([device, addresses = []]) =>
    addresses.flatMap(({ family, address, netmask }) =>
      family === "IPv4"
        ? [routeOf(device, parseIpv4(address) ?? 0, parseIpv4(netmask) ?? 0, true)]
        : [],
    ),
  );
  return selectRoutes([...subnets, ...parseRouteTable(readRouteTable("/proc/net/route"))]);
}

/** Parses `/proc/net/route`. */
export function parseRouteTable(text: string): HostRoute[] {
  const fromHex = (hex: string): number => Buffer.from(hex, "hex")[`readUInt32${endianness()}`]();
  // The first line has the titles, and the last one is empty or incomplete.
  const lines = text.split("\n").slice(1, -1);
  return lines.flatMap((line) => {
    const [device = "", destination = "", gateway = "", , , , , mask = ""] = line.split(/\s+/);
    // Routes that refuse or drop packets have no device.
    if (device === "*") return [];
    return [routeOf(device, fromHex(destination), fromHex(mask), /^0+$/.test(gateway))];
  });
}

/** As {@link readKernelRoutes}, for IPv6. */
export function readIpv6KernelRoutes(): readonly HostRoute[] {
  const subnets = readInterfaces().flatMap(([device, addresses = []]) =>
    addresses.flatMap(({ cidr }) => {
      const [text = "", length] = (cidr ?? "").split("/");
      const address = parseIpv6(text);
      if (address === undefined) return [];
      return { subnet: ipv6SubnetOf(address, Number(length)), device, isDirect: true };
    }),
  );
  const routes = [...subnets, ...parseIpv6RouteTable(readRouteTable("/proc/net/ipv6_route"))];
  return selectRoutes(routes.filter(({ subnet }) => UNICAST.test(subnet)));
}

/** Parses `/proc/net/ipv6_route`. */
export function parseIpv6RouteTable(text: string): HostRoute[] {
  // The last line is empty or incomplete.
  const lines = text.split("\n").slice(0, -1);
  return lines.flatMap((line) => {
    const [first = "", length = "", , , gateway = "", , , , flags = "", device] = line
      .trim()
      .split(/\s+/);
    if (device === undefined || (parseInt(flags, 16) & NON_FORWARDING_FLAGS) !== 0) return [];
    const subnet = ipv6SubnetOf(BigInt(`0x${first}`), parseInt(length, 16));
    return [{ subnet, device, isDirect: /^0+$/.test(gateway) }];
  });
}

/** Deduplicates routes by subnet, and puts direct ones first, because they matter most. */
export function selectRoutes(routes: readonly HostRoute[]): readonly HostRoute[] {
  const bySubnet = new Map<string, HostRoute>();
  for (const route of routes.toSorted((a, b) => Number(b.isDirect) - Number(a.isDirect))) {
    const isWanted =
      route.device !== "lo" && !isWaggleDevice(route.device) && !bySubnet.has(route.subnet);
    if (isWanted && Number(route.subnet.split("/")[1]) >= PREFIX_LENGTH_MIN) {
      bySubnet.set(route.subnet, route);
    }
  }
  return [...bySubnet.values()].slice(0, HOST_ROUTES_MAX);
}

/** None in a sandbox that forbids netlink sockets. */
function readInterfaces() {
  try {
    return Object.entries(networkInterfaces());
  } catch (error) {
    // Node gives this error only a number.
    const { EACCES, EPERM, EAFNOSUPPORT } = constants.errno;
    const errno = error instanceof Error && "errno" in error ? Math.abs(Number(error.errno)) : 0;
    if ([EACCES, EPERM, EAFNOSUPPORT].includes(errno)) return [];
    throw error;
  }
}

/**
 * Reads only the start of a routing table, because a router may have a million routes. It is empty
 * if the kernel has no such table, or a sandbox forbids it.
 */
export function readRouteTable(path: string): string {
  const buffer = Buffer.allocUnsafe(ROUTE_TABLE_BYTES_MAX);
  let file: number;
  try {
    file = openSync(path, "r");
  } catch (error) {
    if (["ENOENT", "EACCES", "EPERM"].includes(codeOf(error))) return "";
    throw error;
  }
  try {
    let length = 0;
    for (let read = 1; read > 0 && length < buffer.length; length += read) {
      read = readSync(file, buffer, length, buffer.length - length, null);
    }
    return buffer.toString("utf8", 0, length);
  } finally {
    closeSync(file);
  }
}

function routeOf(device: string, address: number, mask: number, isDirect: boolean): HostRoute {
  return { subnet: `${formatIpv4((address & mask) >>> 0)}/${Math.clz32(~mask)}`, device, isDirect };
}

function ipv6SubnetOf(address: bigint, prefixLength: number): string {
  const hostBits = BigInt(128 - prefixLength);
  return `${formatIpv6((address >> hostBits) << hostBits)}/${prefixLength}`;
}
