import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { SINGLE_ADDRESSES_MAX } from "../limits.ts";
import type { Listener } from "../types.ts";

/**
 * The addresses of this machine, without link-local ones. Empty except on Linux: other systems let a socket on one address
 * take the traffic of a program that listens on all.
 */
export function ownAddresses(): readonly string[] {
  if (process.platform !== "linux") return [];
  const all = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  const usable = all.filter(({ scopeid = 0 }) => scopeid === 0).map(({ address }) => address);
  return [...new Set(usable)].slice(0, SINGLE_ADDRESSES_MAX);
}

/** The addresses that a listener on `0.0.0.0` or `::` stands for, those of IPv4 first. Empty for other listeners. */
export function singleAddressesOf(
  { host, ipv6Only = false }: Listener,
  addresses: readonly string[],
): readonly string[] {
  const hasIpv4 = host === "0.0.0.0" || (host === "::" && !ipv6Only);
  return [
    ...(hasIpv4 ? addresses.filter((address) => !isIPv6(address)) : []),
    ...(host === "::" ? addresses.filter((address) => isIPv6(address)) : []),
  ];
}

export function isLoopback(address: string): boolean {
  return address.startsWith("127.") || address === "::1";
}
