// The elements of the table in `table-bridge.ts`.
import { PEER_NETWORKS_MAX } from "../limits.ts";
import type { Member, NetworkService, OverlayNetwork } from "../types.ts";
import { bridgeName, type HostConfig } from "./config.ts";
import { macOf, macRangeOf } from "./ipv4.ts";
import { mappingOf } from "./ipv6.ts";
import { element, type Resource } from "./resource.ts";
import { PINNED_GROUP } from "./table-bridge.ts";

/** An IPv4 address in its network. */
interface Place {
  readonly network: OverlayNetwork;
  readonly address: string;
}

/** Whether this host keeps the members of the network apart. */
export function isIsolated({ isolated }: OverlayNetwork, config: HostConfig): boolean {
  return isolated === true && config.cannotIsolate !== true;
}

/** The resources that isolate a network, without those of its members and services. */
export function isolatedNetworkResources(network: OverlayNetwork, config: HostConfig): Resource[] {
  if (!isIsolated(network, config)) return [];
  const subnet6 = mappingOf(network)?.subnet;
  return [
    element("isolated_macs", macRangeOf(network.subnet)),
    element("isolated_subnets", network.subnet),
    ...(subnet6 === undefined ? [] : [element("isolated_subnets6", subnet6)]),
    element("isolated_groups", PINNED_GROUP),
    ...hostResources({ network, address: network.address }),
  ];
}

/** The resources for a virtual IP of an exempt service. */
export function exemptVipResources(place: Place, config: HostConfig): Resource[] {
  if (!isIsolated(place.network, config)) return [];
  return inFamilies(place).map(([six, vip]) => element(`isolated_exempt_vips${six}`, vip));
}

/** The resources that say what a member reaches in its isolated networks, and who reaches it. */
export function isolatedMemberResources(
  member: Member,
  service: NetworkService | undefined,
  { networks, config }: { networks: ReadonlyMap<string, OverlayNetwork>; config: HostConfig },
): Resource[] {
  const places = member.addresses.flatMap(({ networkId, address }) => {
    const network = networks.get(networkId);
    return network === undefined ? [] : [{ network, address }];
  });
  const isolated = places.filter(({ network }) => isIsolated(network, config));
  if (member.isHost === true) return isolated.flatMap(hostResources);
  return isolated.flatMap((place) => {
    const mac = macOf(place.address);
    return [
      ...otherIdsOf(places).map((id) => element("isolated_peers", `${mac} . ${id}`)),
      ...(service?.exemptFromIsolation === true ? [element("isolated_exempt", mac)] : []),
      ...(member.host === undefined ? senderResources(place, places, config) : []),
    ];
  });
}

function hostResources(place: Place): Resource[] {
  return [
    element("isolated_hosts", macOf(place.address)),
    ...inFamilies(place).map(([six, address]) => element(`isolated_gateways${six}`, address)),
  ];
}

/**
 * The resources for a member on this host. It may use each of its addresses as the source: a
 * program can bind to one of them, and send through the default route of another.
 */
function senderResources(own: Place, all: readonly Place[], config: HostConfig): Resource[] {
  const mac = macOf(own.address);
  const device = bridgeName(config, own.network.vxlanId);
  return [
    element("isolated_locals", mac),
    ...all
      .flatMap(inFamilies)
      .map(([six, address]) => element(`isolated_sources${six}`, `${mac} . ${address}`)),
    ...otherIdsOf(all)
      .slice(0, PEER_NETWORKS_MAX)
      .map((id, index) => element("isolated_networks", `${mac} . ${index + 1}`, String(id))),
    // Otherwise another member could answer when this host asks for the address.
    ...inFamilies(own).map(([, address]): Resource => ({
      kind: "neighbour",
      device,
      address,
      mac,
    })),
  ];
}

/** The VXLAN ids of the networks in which a member reaches all others. */
function otherIdsOf(places: readonly Place[]): number[] {
  const open = places.filter(({ network }) => network.isolated !== true);
  return [...new Set(open.map(({ network }) => network.vxlanId))];
}

/** The address in each family of its network, with the suffix of that family's sets. */
function inFamilies({ network, address }: Place): (readonly ["" | "6", string])[] {
  const ipv6 = mappingOf(network)?.toIpv6(address);
  return [["", address], ...(ipv6 === undefined ? [] : [["6", ipv6] as const])];
}
