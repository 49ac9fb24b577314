import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { isPublicAddress } from "@waggle/client/internal";
import type { Ssh } from "@waggle/client/internal/machines";
import type { MachineFacts } from "../install/machine-facts.ts";

/** The port of a node. */
export const DEFAULT_PORT = "2377";

/** The IPv4 addresses at which other nodes may reach a machine. */
export interface Addresses {
  /** The address of its interface at which ssh arrived. */
  readonly inner: string | undefined;
  /** The address that ssh dialed, if that is another one. Behind 1:1 NAT it is on no interface. */
  readonly outer: string | undefined;
}

export async function findAddresses(ssh: Ssh, facts: MachineFacts): Promise<Addresses> {
  const usable = (ip = ""): string | undefined =>
    isIPv4(ip) && !ip.startsWith("127.") ? ip : undefined;
  const inner = usable(facts.address);
  const dialed = usable(await lookUp(await ssh.hostName()));
  return { inner, outer: dialed === inner ? undefined : dialed };
}

/**
 * The address of a swarm's first node: a public one if it has one, because the next machine may be
 * at another provider.
 */
export function firstNodeAdvertiseAddress({ inner, outer }: Addresses): string | undefined {
  return [inner, outer].find((ip) => ip !== undefined && isPublicAddress(ip)) ?? inner;
}

/**
 * The addresses that a joining node tries in order. `undefined` means auto-detection: the source
 * address of its connection to a manager.
 */
export function joinAddresses(
  { inner = "", outer }: Addresses,
  managers: readonly string[],
): (string | undefined)[] {
  if (outer === undefined) return [undefined];
  const crossesNat = !isPublicAddress(inner) && managers.map(hostOf).some(isPublicAddress);
  return crossesNat ? [outer, undefined] : [undefined, outer];
}

/**
 * The IP address that a value of `--advertise-addr` stands for, as far as this machine can tell.
 */
export async function resolveAddress(given: string, { interfaces }: MachineFacts): Promise<string> {
  const host = hostOf(given);
  return interfaces.find(({ name }) => name === host)?.address ?? (await lookUp(host)) ?? host;
}

/** Extracts the host from `HOST`, `HOST:PORT` or `[HOST]:PORT`. */
export function hostOf(address: string): string {
  return /^\[(.*)\]/.exec(address)?.[1] ?? /^([^:]*):\d+$/.exec(address)?.[1] ?? address;
}

export function portOf(address: string): string | undefined {
  return /^(?:\[.*\]|[^:]*):(\d+)$/.exec(address)?.[1];
}

/** Resolves to an IPv4 address. */
export async function lookUp(name: string | undefined): Promise<string | undefined> {
  if (name === undefined) return undefined;
  return (await lookup(name, { family: 4 }).catch(() => undefined))?.address;
}
