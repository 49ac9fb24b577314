import { parseIpv4 } from "./ipv4.ts";
import type { Network } from "./network.ts";

/**
 * The address as a 128-bit number, or `undefined` if `text` is not an IPv6 address in hexadecimal
 * form.
 */
export function parseIpv6(text: string): bigint | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const [head = [], tail = []] = halves.map((half) => (half === "" ? [] : half.split(":")));
  const gap = 8 - head.length - tail.length;
  if (halves.length === 2 ? gap < 1 : gap !== 0) return undefined;
  const groups = [...head, ...Array<string>(gap).fill("0"), ...tail];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return groups.reduce((value, group) => (value << 16n) | BigInt(`0x${group}`), 0n);
}

/** The canonical form of an IPv6 address (RFC 5952). */
export function formatIpv6(address: bigint): string {
  const groups = Array.from({ length: 8 }, (_, index) =>
    ((address >> BigInt(112 - 16 * index)) & 0xffffn).toString(16),
  );
  const text = `:${groups.join(":")}:`;
  const [zeros] = (text.match(/:(?:0:){2,}/g) ?? []).sort((a, b) => b.length - a.length);
  return (zeros === undefined ? text : text.replace(zeros, "::")).replace(/^:(?!:)|(?<!:):$/g, "");
}

/**
 * The IPv6 address that belongs to an IPv4 address of a network. Both have the same position in
 * their subnets: with `10.0.1.0/24` and `fd00:1::/64`, `10.0.1.11` has `fd00:1::b`. `undefined` if
 * the network has no IPv6.
 */
export function ipv6AddressOf(
  { subnet, ipv6Subnet }: Pick<Network, "subnet" | "ipv6Subnet">,
  address: string,
): string | undefined {
  if (ipv6Subnet === undefined) return undefined;
  const base = parseIpv6(ipv6Subnet.replace(/\/.*/, ""));
  const [own, first] = [address, subnet].map((text) => parseIpv4(text.replace(/\/.*/, "")));
  if (base === undefined || own === undefined || first === undefined) return undefined;
  return formatIpv6(base + BigInt(own - first));
}
