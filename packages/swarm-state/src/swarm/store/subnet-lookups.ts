import type { Network } from "../objects/network.ts";
import type { HostRoute, Node } from "../objects/node.ts";
import type { View } from "./store.ts";
import {
  ADDRESS_LEVELS,
  bitsOf,
  blocksAround,
  blocksOf,
  LEVEL_MIN,
  LEVEL_STEP,
  type Range,
  rangeOf,
  routeRange,
  routesOf,
  sizedKey,
} from "./tables/subnet-index.ts";

/** Which kernel routes {@link findHostRoute} looks for. */
export interface HostRouteSearch {
  /** A subnet with a prefix length from 8 to 28, or to 124 for IPv6. */
  readonly subnet: string;
  readonly isDirect: boolean;
  /**
   * `true`: routes that contain the subnet and more. `false`: routes that are the subnet or a part
   * of it.
   */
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
  for (const key of isWider ? widerKeys(range) : narrowerKeys(range)) {
    for (const node of view.listBy("node", "subnet", key)) {
      const route = routesOf(node).find(matches);
      if (route !== undefined) return { node, route };
    }
  }
  return undefined;
}

/**
 * Finds one network that overlaps a subnet. Its prefix length is from 8 to 28, or to 124 for IPv6.
 */
export function findNetworkIn(view: View, subnet: string): Network | undefined {
  const range = rangeOf("network", subnet);
  for (const keys of [narrowerKeys(range), widerKeys(range)]) {
    for (const key of keys) {
      for (const network of view.listBy("network", "subnet", key)) return network;
    }
  }
  return undefined;
}

/**
 * The prefix length of a block around an IPv4 subnet that is filled with networks of the subnet's
 * size. A search for a free subnet can skip it. `undefined` if there is none.
 */
export function findFullBlock(view: View, subnet: string): number | undefined {
  const range = rangeOf("network", subnet);
  const { length } = range.bits;
  const isFull = (block: string): boolean =>
    view.countBy("network", "subnet", sizedKey(block, length)) === 2 ** (length - block.length);
  return blocksAround(range).find(isFull)?.length;
}

/**
 * Whether any node has its address in an overlay network within this subnet, whose prefix length is
 * from 8 to 28.
 */
export function hasNodeAddressIn(view: View, subnet: string): boolean {
  const bits = bitsOf(subnet);
  const level = ADDRESS_LEVELS.find((each) => each >= bits.length) ?? bits.length;
  return blocksOf(bits, level).some(
    (block) => view.countBy("node", "subnet", `address/${block}`) > 0,
  );
}

function* widerKeys({ space, bits }: Range): Generator<string> {
  for (let length = 1; length < bits.length; length++) yield `${space}-is/${bits.slice(0, length)}`;
}

function* narrowerKeys({ space, bits }: Range): Generator<string> {
  const level = Math.max(LEVEL_MIN, Math.ceil(bits.length / LEVEL_STEP) * LEVEL_STEP);
  for (let length = bits.length; length <= level; length++) {
    for (const block of blocksOf(bits, length)) {
      yield `${space}-${length === level ? "in" : "is"}/${block}`;
    }
  }
}
