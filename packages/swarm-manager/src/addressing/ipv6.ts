import { formatIpv6, parseIpv6 } from "@waggle/swarm-state/internal";
import { IPV6_SUBNET_TRIES_MAX } from "./limits.ts";

/**
 * The step between candidates. It spreads them over all of `fd00::/8`, so that one wide subnet
 * cannot block them all.
 */
const STRIDE = 2n ** 40n / IPV6_SUBNET_TRIES_MAX + 1n;

/** A range of IPv6 addresses. */
export interface Ipv6Subnet {
  readonly first: bigint;
  readonly prefixLength: number;
}

/** Parses CIDR notation. `undefined` if it is malformed or has host bits set. */
export function parseIpv6Subnet(text: string): Ipv6Subnet | undefined {
  const [, address = "", length = ""] = /^([^/]+)\/(\d{1,3})$/.exec(text) ?? [];
  const first = parseIpv6(address);
  const prefixLength = Number(length);
  if (first === undefined || prefixLength > 128) return undefined;
  return first % (1n << BigInt(128 - prefixLength)) === 0n ? { first, prefixLength } : undefined;
}

export function formatIpv6Subnet({ first, prefixLength }: Ipv6Subnet): string {
  return `${formatIpv6(first)}/${prefixLength}`;
}

/** Whether the range has unique local (`fc00::/7`) or global (`2000::/3`) addresses. */
export function isUnicast({ first }: Ipv6Subnet): boolean {
  return first >> 121n === 0x7en || first >> 125n === 1n;
}

/**
 * A /64 of unique local addresses (RFC 4193). `undefined` if `isFree` accepts none of those that
 * were tried.
 * @param id A random id in base 36. It provides the 40 random bits, so that other networks hardly
 *   ever use the same.
 */
export function chooseIpv6Subnet(
  id: string,
  isFree: (subnet: string) => boolean,
): string | undefined {
  const random = BigInt(parseInt(id.slice(-10), 36));
  for (let tries = 0n; tries < IPV6_SUBNET_TRIES_MAX; tries++) {
    const bits = BigInt.asUintN(40, random + tries * STRIDE);
    const subnet = formatIpv6Subnet({ first: (0xfdn << 120n) | (bits << 80n), prefixLength: 64 });
    if (isFree(subnet)) return subnet;
  }
  return undefined;
}
