import type { OverlayNetwork } from "../types.ts";
import { formatIpv4, parseIpv4, parseSubnet } from "./ipv4.ts";

/** A range of IPv6 addresses: its first address as a number, and its prefix length. */
export interface Ipv6Subnet {
  readonly base: bigint;
  readonly prefixLength: number;
}

/**
 * The address as a 128-bit number, or `undefined` if `text` is not an IPv6 address in hexadecimal
 * form.
 */
export function parseIpv6(text: string): bigint | undefined {
  const halves = text.split("::");
  const [head = [], tail = []] = halves.map((half) => (half === "" ? [] : half.split(":")));
  const gap = 8 - head.length - tail.length;
  if (halves.length > 2 || (halves.length === 2 ? gap < 1 : gap !== 0)) return undefined;
  const groups = [...head, ...Array<string>(gap).fill("0"), ...tail];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return BigInt(`0x${groups.map((group) => group.padStart(4, "0")).join("")}`);
}

/** The canonical form (RFC 5952), in which `ip` and `nft` print addresses. */
export function formatIpv6(address: bigint): string {
  const groups = Array.from({ length: 8 }, (_, index) =>
    ((address >> BigInt(112 - 16 * index)) & 0xffffn).toString(16),
  );
  const text = `:${groups.join(":")}:`;
  const [zeros] = (text.match(/:(?:0:){2,}/g) ?? []).sort((a, b) => b.length - a.length);
  return (zeros === undefined ? text : text.replace(zeros, "::")).replace(/^:(?!:)|(?<!:):$/g, "");
}

/** Parses CIDR notation. `undefined` if it is malformed or has host bits set. */
export function parseIpv6Subnet(text: string): Ipv6Subnet | undefined {
  const [, address = "", length = ""] = /^([^/]+)\/([1-9]\d{0,2})$/.exec(text) ?? [];
  const base = parseIpv6(address);
  const prefixLength = Number(length);
  if (base === undefined || prefixLength > 126) return undefined;
  return base % (1n << BigInt(128 - prefixLength)) === 0n ? { base, prefixLength } : undefined;
}

export function overlapIpv6(left: Ipv6Subnet, right: Ipv6Subnet): boolean {
  const hostBits = BigInt(128 - Math.min(left.prefixLength, right.prefixLength));
  return left.base >> hostBits === right.base >> hostBits;
}

/** Tells the families of valid addresses apart. */
export function isIpv6(address: string): boolean {
  return address.includes(":");
}

/** The canonical form of an IPv4 or IPv6 address. */
export function canonical(address: string): string {
  const number = isIpv6(address) ? parseIpv6(address) : undefined;
  return number === undefined ? address : formatIpv6(number);
}

/**
 * Converts between the two addresses of a member or virtual IP. Both have the same position in
 * their subnets: with `10.0.1.0/24` and `fd00:1::/64`, `10.0.1.11` has `fd00:1::b`.
 */
export interface AddressMapping {
  /** The IPv6 subnet in canonical form. */
  readonly subnet: string;
  readonly prefixLength: number;
  toIpv6(address: string): string;
  /**
   * `undefined` if the address is outside of the subnet. Empty if it is inside, but belongs to no
   * IPv4 address.
   */
  toIpv4(address: bigint): string | undefined;
}

/**
 * Returns the mapping between a network's IPv4 and IPv6 addresses, or `undefined` if it has no
 * IPv6.
 */
export function mappingOf({ subnet, ipv6Subnet }: OverlayNetwork): AddressMapping | undefined {
  if (ipv6Subnet === undefined) return undefined;
  const [four, six] = [parseSubnet(subnet), parseIpv6Subnet(ipv6Subnet)];
  if (four === undefined || six === undefined) return undefined;
  return {
    subnet: `${formatIpv6(six.base)}/${six.prefixLength}`,
    prefixLength: six.prefixLength,
    toIpv6: (address) => formatIpv6(six.base + BigInt((parseIpv4(address) ?? 0) - four.base)),
    toIpv4: (address) => {
      if (!overlapIpv6(six, { base: address, prefixLength: 128 })) return undefined;
      const position = Number(address - six.base);
      return position < 2 ** (32 - four.prefixLength) ? formatIpv4(four.base + position) : "";
    },
  };
}
