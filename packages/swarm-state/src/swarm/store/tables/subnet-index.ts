import { parseIpv4 } from "../../objects/ipv4.ts";
import { parseIpv6 } from "../../objects/ipv6.ts";
import type { Network } from "../../objects/network.ts";
import type { HostRoute, Node } from "../../objects/node.ts";

// An index for finding overlapping subnets. Keys are the leading bits of an address, as text. A
// route or network has one key for itself, and one for each block that contains it. Blocks have a
// prefix length of 8, 12, 16 and so on. So a search needs a few dozen lookups, however many nodes
// and networks there are.

export const LEVEL_MIN = 8;
export const LEVEL_STEP = 4;
/**
 * The prefix lengths indexed for node addresses. There are fewer than for routes, because a node
 * has many addresses.
 */
export const ADDRESS_LEVELS: readonly number[] = [16, 28];

/** A subnet, and the start of the keys that it is compared with. */
export interface Range {
  readonly space: string;
  readonly bits: string;
  /** Prefix length of the smallest blocks. */
  readonly levelMax: number;
}

/** The keys of a node in the index `subnet`. */
export function subnetKeys(node: Node): ReadonlySet<string> {
  const keys = new Set<string>();
  for (const { subnet, isDirect } of routesOf(node)) {
    for (const key of ownKeys(routeRange(subnet, isDirect))) keys.add(key);
  }
  for (const { address } of node.addresses ?? []) {
    for (const level of ADDRESS_LEVELS) keys.add(`address/${bitsOf(`${address}/${level}`)}`);
  }
  return keys;
}

/** The keys of a network in the index `subnet`. */
export function networkSubnetKeys({ subnet, ipv6Subnet }: Network): readonly string[] {
  const range = rangeOf("network", subnet);
  return [
    ...ownKeys(range),
    ...blocksAround(range).map((block) => sizedKey(block, range.bits.length)),
    ...(ipv6Subnet === undefined ? [] : ownKeys(rangeOf("network", ipv6Subnet))),
  ];
}

export function routesOf({ description }: Node): readonly HostRoute[] {
  return [...(description?.hostRoutes ?? []), ...(description?.ipv6HostRoutes ?? [])];
}

export function routeRange(subnet: string, isDirect: boolean): Range {
  return rangeOf(isDirect ? "direct" : "routed", subnet);
}

export function rangeOf(use: "direct" | "routed" | "network", subnet: string): Range {
  const bits = bitsOf(subnet);
  return subnet.includes(":")
    ? { space: `${use}6`, bits, levelMax: 124 }
    : { space: use, bits, levelMax: 28 };
}

function ownKeys(range: Range): readonly string[] {
  const { space, bits } = range;
  return [`${space}-is/${bits}`, ...blocksAround(range).map((block) => `${space}-in/${block}`)];
}

export function sizedKey(block: string, prefixLength: number): string {
  return `size-${prefixLength}/${block}`;
}

/** The blocks that contain the range, largest first. */
export function blocksAround({ bits, levelMax }: Range): readonly string[] {
  const blocks: string[] = [];
  for (let level = LEVEL_MIN; level <= Math.min(bits.length, levelMax); level += LEVEL_STEP) {
    blocks.push(bits.slice(0, level));
  }
  return blocks;
}

/** All prefixes of this length that begin with `bits`. */
export function blocksOf(bits: string, length: number): readonly string[] {
  if (bits.length >= length) return [bits];
  return [...blocksOf(`${bits}0`, length), ...blocksOf(`${bits}1`, length)];
}

/** `10.0.0.0/8` → `00001010`. */
export function bitsOf(subnet: string): string {
  const [address = "", length] = subnet.split("/");
  const [value = 0, bits] = address.includes(":")
    ? [parseIpv6(address), 128]
    : [parseIpv4(address), 32];
  return value.toString(2).padStart(bits, "0").slice(0, Number(length));
}
