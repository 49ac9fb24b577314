import { invalid } from "../core/check-values.ts";
import { type Link, parseLinks, parseListing } from "../core/read-links.ts";
import type { HostSystem } from "../system.ts";

/** The network device that leads to the other hosts. */
export interface Underlay {
  readonly device: string;
  readonly mtu: number;
}

/**
 * Finds the device with this address.
 * @throws HostNetworkError `invalid-argument` if there is none.
 */
export async function findUnderlay(system: HostSystem, address: string): Promise<Underlay> {
  const links = await listLinks(system, "-j", "addr", "show");
  const own = links.find(({ addr_info = [] }) => addr_info.some(({ local }) => local === address));
  if (own?.ifname === undefined || own.mtu === undefined) {
    throw invalid(`underlayAddress must be an address of this host, not ${address}`);
  }
  return { device: own.ifname, mtu: own.mtu };
}

/** Devices through which this host reaches other networks. */
export async function findUplinks(
  system: HostSystem,
  { device }: Underlay,
  family: "-4" | "-6" = "-4",
): Promise<string[]> {
  const { output } = await system.run("ip", ["-j", family, "route", "show", "default"]);
  const routes = parseListing(output) as readonly { readonly dev?: string }[];
  return [...new Set([device, ...routes.flatMap(({ dev }) => (dev === undefined ? [] : [dev]))])];
}

/** Runs `ip` with arguments that list devices as JSON. */
export async function listLinks(system: HostSystem, ...args: string[]): Promise<readonly Link[]> {
  return parseLinks((await system.run("ip", args)).output);
}
