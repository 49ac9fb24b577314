import { parseIpv4 } from "../objects/ipv4.ts";
import { parseIpv6 } from "../objects/ipv6.ts";
import type { Network } from "../objects/network.ts";
import type { HostRoute, Node } from "../objects/node.ts";
import type { View } from "../store.ts";

// Keys are the leading bits of an address, as text. A route or network has one key for itself, and one for each block that
// contains it. Blocks have a prefix length of 8, 12, 16 and so on. So a search needs a few dozen lookups, however many nodes
// and networks there are.

const LEVEL_MIN = 8;
const LEVEL_STEP = 4;
/** Fewer, because a node has many addresses. */
const ADDRESS_LEVELS = [16, 28];

/** A subnet, and the start of the keys that it is compared with. */
interface Range {
  readonly space: string;
  readonly bits: string;
  /** Prefix length of the smallest blocks. */
  readonly levelMax: number;
}

/** The keys of a node in the index `subnet`. */
export function subnetKeys(node: Node): ReadonlySet<string> {
  const keys = new Set<string>();
  for (const { subnet, isDirect } of routesOf(node))
    for (const key of ownKeys(routeRange(subnet, isDirect))) keys.add(key);
  for (const { address } of node.addresses ?? [])
    for (const level of ADDRESS_LEVELS) keys.add(`address/${bitsOf(`${address}/${level}`)}`);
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

/** Which routes {@link findHostRoute} looks for. */
export interface HostRouteSearch {
  /** A subnet with a prefix length from 8 to 28, or to 124 for IPv6. */
  readonly subnet: string;
  readonly isDirect: boolean;
  /** `true`: routes that contain the subnet and more. `false`: routes that are the subnet or a part of it. */
  readonly isWider: boolean;
}

/** Finds one node with a route that overlaps a subnet. */
export function findHostRoute(
  view: View,
  { subnet, isDirect, isWider }: HostRouteSearch,
): { readonly node: Node; readonly route: HostRoute } | undefined {
  const range = routeRange(subnet, isDirect);
  const matches = (route: HostRoute): boolean => {
    const { space, bits } = routeRange(route.subnet, route.isDirect);
    if (space !== range.space) return false;
    return isWider
      ? bits.length < range.bits.length && range.bits.startsWith(bits)
      : bits.startsWith(range.bits);
  };
  for (const key of isWider ? widerKeys(range) : narrowerKeys(range))
    for (const node of view.listBy("node", "subnet", key)) {
      const route = routesOf(node).find(matches);
      if (route !== undefined) return { node, route };
    }
  return undefined;
}

/** Finds one network that overlaps a subnet. Its prefix length is from 8 to 28, or to 124 for IPv6. */
export function findNetworkIn(view: View, subnet: string): Network | undefined {
  const range = rangeOf("network", subnet);
  for (const keys of [narrowerKeys(range), widerKeys(range)])
    for (const key of keys)
      for (const network of view.listBy("network", "subnet", key)) return network;
  return undefined;
}

/**
 * The prefix length of a block around an IPv4 subnet that is filled with networks of the subnet's size. A search for a free
 * subnet can skip it. `undefined` if there is none.
 */
export function findFullBlock(view: View, subnet: string): number | undefined {
  const range = rangeOf("network", subnet);
  const { length } = range.bits;
  const isFull = (block: string): boolean =>
    view.countBy("network", "subnet", sizedKey(block, length)) === 2 ** (length - block.length);
  return blocksAround(range).find(isFull)?.length;
}

/** Whether any node has its address in an overlay network within this subnet, whose prefix length is from 8 to 28. */
export function hasNodeAddressIn(view: View, subnet: string): boolean {
  const bits = bitsOf(subnet);
  const level = ADDRESS_LEVELS.find((each) => each >= bits.length) ?? bits.length;
  return blocksOf(bits, level).some(
    (block) => view.countBy("node", "subnet", `address/${block}`) > 0,
  );
}

function routesOf({ description }: Node): readonly HostRoute[] {
  return [...(description?.hostRoutes ?? []), ...(description?.ipv6HostRoutes ?? [])];
}

function routeRange(subnet: string, isDirect: boolean): Range {
  return rangeOf(isDirect ? "direct" : "routed", subnet);
}

function rangeOf(use: "direct" | "routed" | "network", subnet: string): Range {
  const bits = bitsOf(subnet);
  return subnet.includes(":")
    ? { space: `${use}6`, bits, levelMax: 124 }
    : { space: use, bits, levelMax: 28 };
}

function ownKeys(range: Range): readonly string[] {
  const { space, bits } = range;
  return [`${space}-is/${bits}`, ...blocksAround(range).map((block) => `${space}-in/${block}`)];
}

function sizedKey(block: string, prefixLength: number): string {
  return `size-${prefixLength}/${block}`;
}

function* widerKeys({ space, bits }: Range): Generator<string> {
  for (let length = 1; length < bits.length; length++) yield `${space}-is/${bits.slice(0, length)}`;
}

function* narrowerKeys({ space, bits }: Range): Generator<string> {
  const level = Math.max(LEVEL_MIN, Math.ceil(bits.length / LEVEL_STEP) * LEVEL_STEP);
  for (let length = bits.length; length <= level; length++)
    for (const block of blocksOf(bits, length))
      yield `${space}-${length === level ? "in" : "is"}/${block}`;
}

/** The blocks that contain the range, largest first. */
function blocksAround({ bits, levelMax }: Range): readonly string[] {
  const blocks: string[] = [];
  for (let level = LEVEL_MIN; level <= Math.min(bits.length, levelMax); level += LEVEL_STEP)
    blocks.push(bits.slice(0, level));
  return blocks;
}

/** All prefixes of this length that begin with `bits`. */
function blocksOf(bits: string, length: number): readonly string[] {
  if (bits.length >= length) return [bits];
  return [...blocksOf(`${bits}0`, length), ...blocksOf(`${bits}1`, length)];
}

/** `10.0.0.0/8` → `00001010`. */
function bitsOf(subnet: string): string {
  const [address = "", length] = subnet.split("/");
  const [value = 0, bits] = address.includes(":")
    ? [parseIpv6(address), 128]
    : [parseIpv4(address), 32];
  return value.toString(2).padStart(bits, "0").slice(0, Number(length));
}
