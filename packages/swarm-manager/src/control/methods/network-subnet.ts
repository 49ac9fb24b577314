import type { AddressPool, Network, NetworkSpec, View } from "@waggle/swarm-state";
import {
  DEFAULT_ADDRESS_POOL,
  findFullBlock,
  findHostRoute,
  findNetworkIn,
  hasNodeAddressIn,
  hostnameOf,
} from "@waggle/swarm-state/internal";
import { chooseSubnet } from "../../addressing/choose-subnet.ts";
import { formatSubnet, parseSubnet, type Subnet } from "../../addressing/ipv4.ts";
import { requireCluster } from "./cluster.ts";
import { invalid, precondition } from "../../errors.ts";

/**
 * Addresses of a new ingress network, a /18: enough for the most routes, each with a service and a
 * task, on 5,000 nodes.
 */
const INGRESS_ADDRESSES = 16_384;
/** The share of a small address pool that the ingress network gets instead. */
const INGRESS_POOL_SHARE = 1 / 16;

/**
 * The parts of the default pool that the ingress network prefers. A large subnet at the start of
 * the pool would hide the private networks of many providers.
 */
const INGRESS_RANGES = ["10.255.0.0/16", "10.248.0.0/13"];

type Overlap = NonNullable<ReturnType<typeof findHostRoute>>;

/**
 * The subnet of a new network: the user's, or a free one of the pool.
 * @param addresses The number of addresses needed. If the pool's default subnet size is too small
 *   for them, a larger subnet is tried first.
 * @throws ControlError `invalid-argument`, `failed-precondition`
 */
export function subnetFor(view: View, spec: NetworkSpec, addresses = 0): Subnet {
  const wanted = spec.addressing && parseSubnet(spec.addressing.subnet);
  if (wanted !== undefined) {
    refuseOverlap(view, formatSubnet(wanted));
    return wanted;
  }
  const { addressPool } = requireCluster(view);
  const pool = addressPool ?? DEFAULT_ADDRESS_POOL;
  if (!spec.ingress) return fromPool(view, pool, addresses);
  const subnets = addressPool?.subnets ?? [...INGRESS_RANGES, ...pool.subnets];
  return fromPool(view, { ...pool, subnets }, Math.max(addresses, ingressSizeIn(pool)));
}

/** The default number of addresses of the ingress network: a power of two. */
function ingressSizeIn({ subnets }: AddressPool): number {
  const total = subnets.reduce((sum, text) => sum + (parseSubnet(text)?.size ?? 0), 0);
  return Math.min(INGRESS_ADDRESSES, 2 ** Math.floor(Math.log2(total * INGRESS_POOL_SHARE)));
}

/**
 * Refuses a user's IPv4 or IPv6 subnet if a network or a node's machine uses its addresses.
 * @throws ControlError `invalid-argument`
 */
export function refuseOverlap(view: View, subnet: string): void {
  const clash = findNetworkIn(view, subnet);
  if (clash !== undefined) {
    const other = subnet.includes(":") ? clash.ipv6Subnet : clash.subnet;
    throw invalid(`subnet ${subnet} overlaps network ${clash.spec.name} (${other})`);
  }
  const conflict = findConflict(view, subnet);
  if (conflict === undefined) return;
  throw invalid(
    `subnet ${subnet} overlaps ${describe(conflict)}. Nothing changed. Choose another subnet, or leave out --subnet`,
  );
}

/** Whether {@link refuseOverlap} accepts the subnet. */
export function isFree(view: View, subnet: string): boolean {
  return (findNetworkIn(view, subnet) ?? findConflict(view, subnet)) === undefined;
}

/** Warnings about the subnets of a network. */
export function subnetWarnings(view: View, network: Network): readonly string[] {
  const subnets = [network.subnet, network.ipv6Subnet].filter((subnet) => subnet !== undefined);
  return subnets.flatMap((subnet) => {
    const overlap = findConflict(view, subnet) ?? findWiderRoute(view, subnet);
    if (overlap === undefined) return [];
    return `Subnet ${subnet} overlaps ${describe(overlap)}. Nodes in the network cannot reach other machines with these addresses.`;
  });
}

/**
 * Allocates a subnet from the pool. Prefers subnets outside the nodes' wider routes, but falls back
 * to one inside them: a route such as 10.0.0.0/8 to a VPN may cover the whole pool.
 */
function fromPool(view: View, pool: AddressPool, addresses: number): Subnet {
  let last: Overlap | undefined;
  const sizes = [pool.networkBits];
  for (let bits = pool.networkBits; 2 ** (32 - bits) < addresses && bits > 0; bits--) {
    sizes.unshift(bits - 1);
  }
  const attempts = [true, false].flatMap((avoidsWider) =>
    sizes.map((networkBits) => ({ avoidsWider, networkBits })),
  );
  for (const { avoidsWider, networkBits } of attempts) {
    const chosen = chooseSubnet({ ...pool, networkBits }, (candidate) => {
      const taken = findTaken(view, candidate);
      if (taken !== undefined) return taken;
      const subnet = formatSubnet(candidate);
      const overlap =
        findConflict(view, subnet) ?? (avoidsWider ? findWiderRoute(view, subnet) : undefined);
      last = overlap ?? last;
      if (overlap !== undefined) return parseSubnet(overlap.route.subnet) ?? candidate;
      // Nodes keep their addresses in a removed network until its last tasks have stopped.
      return hasNodeAddressIn(view, subnet) ? candidate : undefined;
    });
    if (chosen !== undefined) return chosen;
  }
  const cause = last === undefined ? "" : `, which overlaps ${describe(last)}`;
  throw precondition(
    `no free subnet is left in the swarm's address pool (${pool.subnets.join(", ")})${cause}: remove a network, or give a subnet`,
  );
}

/** Counts the subnets that the pool can still give to networks. It stops at `enough`. */
export function countFreeSubnets(view: View, pool: AddressPool, enough: number): number {
  let free = 0;
  chooseSubnet(pool, (candidate) => {
    if (free >= enough) return undefined;
    const taken = findTaken(view, candidate);
    if (taken !== undefined) return taken;
    const conflict = findConflict(view, formatSubnet(candidate));
    if (conflict !== undefined) return parseSubnet(conflict.route.subnet) ?? candidate;
    free++;
    return candidate;
  });
  return free;
}

/** A range that overlaps the candidate and that networks use completely. */
function findTaken(view: View, candidate: Subnet): Subnet | undefined {
  const subnet = formatSubnet(candidate);
  const prefixLength = findFullBlock(view, subnet);
  if (prefixLength === undefined) return parseSubnet(findNetworkIn(view, subnet)?.subnet ?? "");
  const size = 2 ** (32 - prefixLength);
  return { first: candidate.first - (candidate.first % size), size, prefixLength };
}

/**
 * Finds an overlap that would break the network or a node: with a directly connected subnet, or
 * with a host route that would take precedence.
 */
function findConflict(view: View, subnet: string): Overlap | undefined {
  return (
    findHostRoute(view, { subnet, isDirect: true, isWider: true }) ??
    findHostRoute(view, { subnet, isDirect: true, isWider: false }) ??
    findHostRoute(view, { subnet, isDirect: false, isWider: false })
  );
}

function findWiderRoute(view: View, subnet: string): Overlap | undefined {
  return findHostRoute(view, { subnet, isDirect: false, isWider: true });
}

function describe({ node, route }: Overlap): string {
  const what = route.isDirect ? "the subnet" : "the route to";
  return `${what} ${route.subnet} on interface ${route.device} of node ${hostnameOf(node)}`;
}
