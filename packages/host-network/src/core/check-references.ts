import type { Changes, NetworkChange, OverlayNetwork } from "../types.ts";
import { invalid } from "./check-values.ts";
import type { ClaimHolder } from "./claims.ts";
import { isHostAddress, overlap, parseIpv4, parseSubnet, type Subnet } from "./ipv4.ts";
import { overlapIpv6, parseIpv6Subnet } from "./ipv6.ts";
import type { Multimap } from "./multimap.ts";
import type { Steps } from "./steps.ts";

interface IndexedState extends ClaimHolder {
  readonly membersByNetwork: Multimap;
  readonly servicesByNetwork: Multimap;
  readonly membersByService: Multimap;
}

/**
 * Checks that networks do not overlap, and that addresses of members and services are in their
 * networks.
 * @throws HostNetworkError for the first error in the change.
 */
export function* checkReferences(state: IndexedState, change: NetworkChange): Steps<void> {
  const networkOf = lookUp(state.networks, change.networks);
  const members = new Map(change.members?.put?.map((member) => [member.id, member]));
  const services = new Map(change.services?.put?.map((service) => [service.id, service]));
  const memberOf = lookUp(state.members, change.members);
  const serviceOf = lookUp(state.services, change.services);

  for (const network of change.networks?.put ?? []) {
    const old = state.networks.get(network.id);
    const hasSameSubnets = old?.subnet === network.subnet && old.ipv6Subnet === network.ipv6Subnet;
    if (hasSameSubnets && old.internal === network.internal) continue;
    checkOverlap(network, Array.from(state.networks.keys(), networkOf));
    checkOverlap(network, change.networks?.put ?? []);
    for (const id of state.membersByNetwork.get(network.id)) addIfAny(members, memberOf(id));
    for (const id of state.servicesByNetwork.get(network.id)) addIfAny(services, serviceOf(id));
  }
  const checkAddress = createAddressCheck(networkOf);
  for (const { id, addresses } of members.values()) {
    for (const { networkId, address } of addresses) {
      checkAddress(`member ${id}`, address, networkId);
    }
    yield;
  }
  for (const { id, addresses, ports } of services.values()) {
    for (const { networkId, virtualIp } of addresses) {
      if (virtualIp !== undefined) checkAddress(`service ${id}`, virtualIp, networkId);
    }
    yield;
    const hidden = ports.find(({ networkId }) => networkOf(networkId)?.internal);
    if (hidden === undefined) continue;
    throw invalid(
      `service ${id}: port ${hidden.publishedPort} cannot be published through the internal network ${hidden.networkId}`,
    );
  }
}

/** Returns a function that finds an item as it will be after the change. */
function lookUp<T extends { readonly id: string }>(
  items: ReadonlyMap<string, T>,
  { put = [], remove = [] }: Changes<T> = {},
): (id: string) => T | undefined {
  const added = new Map(put.map((item) => [item.id, item]));
  const removed = new Set(remove);
  return (id) => added.get(id) ?? (removed.has(id) ? undefined : items.get(id));
}

function addIfAny<T extends { readonly id: string }>(
  items: Map<string, T>,
  item: T | undefined,
): void {
  if (item !== undefined) items.set(item.id, item);
}

function checkOverlap(
  { id, subnet, ipv6Subnet = "" }: OverlayNetwork,
  others: Iterable<OverlayNetwork | undefined>,
): void {
  const own = parseSubnet(subnet);
  const own6 = parseIpv6Subnet(ipv6Subnet);
  for (const other of others) {
    if (other === undefined || other.id === id) continue;
    const range6 = own6 && parseIpv6Subnet(other.ipv6Subnet ?? "");
    if (own6 !== undefined && range6 !== undefined && overlapIpv6(own6, range6)) {
      throw invalid(
        `network ${id}: ${ipv6Subnet} overlaps with the subnet of network ${other.id}`,
        "conflict",
      );
    }
    const range = parseSubnet(other.subnet);
    if (own === undefined || range === undefined || !overlap(own, range)) continue;
    throw invalid(
      `network ${id}: ${subnet} overlaps with ${other.subnet} of network ${other.id}`,
      "conflict",
    );
  }
}

/**
 * Creates a function that checks that an address is in its network's subnet. It caches the parsed
 * subnets.
 */
function createAddressCheck(
  networkOf: (id: string) => OverlayNetwork | undefined,
): (owner: string, address: string, networkId: string) => void {
  const ranges = new Map<string, Subnet | undefined>();
  return (owner, address, networkId) => {
    const subnet = networkOf(networkId)?.subnet;
    if (subnet === undefined) return;
    if (!ranges.has(subnet)) ranges.set(subnet, parseSubnet(subnet));
    const range = ranges.get(subnet);
    const number = parseIpv4(address);
    if (range !== undefined && number !== undefined && isHostAddress(range, number)) return;
    throw invalid(`${owner}: ${address} is not in ${subnet} of network ${networkId}`);
  };
}
