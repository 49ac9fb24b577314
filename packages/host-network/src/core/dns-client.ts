import type { Member, OverlayNetwork } from "../types.ts";
import { addressClaim } from "./claims.ts";
import { contains, parseIpv4, parseSubnet } from "./ipv4.ts";
import { mappingOf, parseIpv6 } from "./ipv6.ts";
import type { NetworkModel } from "./model.ts";

/** The sender of a DNS query, and the networks that are visible to it. */
export interface DnsClient {
  /** Its networks, in the order in which names are looked up. */
  readonly networkIds: readonly string[];
  /** Whether it can reach other networks, and so may resolve external names too. */
  readonly hasExternalAccess: boolean;
  /** The member that has sent the query, if any. */
  readonly member?: Member | undefined;
  /** See `Member.resolvers`. */
  readonly resolvers?: readonly string[] | undefined;
}

/**
 * Identifies the sender of a query by its address: a member, another address in a network, or this
 * host.
 */
export function identifyDnsClient(model: NetworkModel, address: string): DnsClient {
  const network = networkAt(model, address);
  if (network === undefined || network.address === address) {
    return { networkIds: [...model.networks.keys()], hasExternalAccess: true };
  }
  const owner = model.claims.get(addressClaim(network.id, address));
  const member = owner?.kind === "member" ? model.members.get(owner.id) : undefined;
  const networkIds = member === undefined ? [network.id] : networksOf(model, member);
  const hasExternalAccess = networkIds.some((id) => model.networks.get(id)?.internal === false);
  return { networkIds, hasExternalAccess, member, resolvers: member?.resolvers };
}

/**
 * Whether this host may forward a member's query to a server. The host can reach more than the
 * member, such as its own loopback addresses.
 */
export function mayForwardTo(model: NetworkModel, client: DnsClient, server: string): boolean {
  const address = toIpv4(model, server);
  if (address === undefined) {
    return client.hasExternalAccess && (parseIpv6(server) ?? 0n) >= IPV6_LOCAL_END;
  }
  if (/^(0|127)\./.test(address)) return false;
  const network = networkAt(model, address);
  if (network === undefined) return client.hasExternalAccess;
  return network.address !== address && client.networkIds.includes(network.id);
}

/** The end of the range that contains `::`, `::1` and IPv4-mapped addresses. */
const IPV6_LOCAL_END = 1n << 48n;

/** An IPv4 address itself, or the one that belongs to an IPv6 address of a network. */
function toIpv4(model: NetworkModel, address: string): string | undefined {
  if (parseIpv4(address) !== undefined) return address;
  const number = parseIpv6(address) ?? 0n;
  return Array.from(model.networks.values(), (each) => mappingOf(each)?.toIpv4(number)).find(
    Boolean,
  );
}

/** The network whose subnet has this IPv4 address. */
export function networkAt(model: NetworkModel, address: string): OverlayNetwork | undefined {
  const number = parseIpv4(address) ?? 0;
  for (const network of model.networks.values()) {
    const subnet = parseSubnet(network.subnet);
    if (subnet !== undefined && contains(subnet, number)) return network;
  }
  return undefined;
}

function networksOf(model: NetworkModel, { addresses, groupId }: Member): readonly string[] {
  const group = groupId === undefined ? undefined : [...model.membersByGroup.get(groupId)];
  const all = group?.flatMap((id) => model.members.get(id)?.addresses ?? []) ?? addresses;
  return all.map(({ networkId }) => networkId);
}
