import type { Member, NetworkService, OverlayNetwork, PublishedPort } from "../types.ts";
import { bridgeName, type HostConfig } from "./config.ts";
import { ipv6MemberResources, ipv6NetworkResources, ipv6VipResources } from "./derive-ipv6.ts";
import { pathResources, tunnelResources } from "./derive-tunnels.ts";
import { contains, macOf, parseIpv4, parseSubnet } from "./ipv4.ts";
import { isIpv6, mappingOf } from "./ipv6.ts";
import { mtuOf } from "./mtu.ts";
import { balancerResources, element, type Resource, type ServiceContext } from "./resource.ts";
import type { Family } from "./table.ts";

/** The resources of a network without members and services. */
export function networkResources(network: OverlayNetwork, config: HostConfig): Resource[] {
  const { vxlanId, subnet, address, internal } = network;
  const bridge = bridgeName(config, vxlanId);
  return [
    { kind: "bridge", name: bridge, mac: macOf(address), mtu: mtuOf(network, config) },
    ...tunnelResources(network, config),
    // Lets processes of this host reach published ports at 127.0.0.1.
    { kind: "setting", path: `net/ipv4/conf/${bridge}/route_localnet`, value: "1" },
    { kind: "address", device: bridge, address: `${address}/${subnet.replace(/.*\//, "")}` },
    element("overlays", bridge),
    element("bridged", `${bridge} . ${bridge}`),
    element("gateways", bridge, address),
    element("gateway_addresses", address),
    element("gateway_bridges", `${bridge} . ${address}`),
    element("vips", `${bridge} . ${address}`, "jump names"),
    element("vips", `lo . ${address}`, "jump names"),
    internal ? element("internal", bridge) : element("outbound", subnet),
    ...ipv6NetworkResources(network, config),
  ];
}

/** The resources that this host needs for a member. Most are for members on other hosts. */
export function memberResources(
  { host, hostKey, addresses, directNetworkId, replica }: Member,
  networks: ReadonlyMap<string, OverlayNetwork>,
  { config, isLost }: { readonly config: HostConfig; readonly isLost: boolean },
): Resource[] {
  return addresses.flatMap(({ networkId, address, mac = macOf(address) }): Resource[] => {
    const network = networks.get(networkId);
    if (network === undefined) return [];
    const isReplica = replica !== undefined && network.routingOnly !== true;
    const sources = [
      ...(networkId === directNetworkId ? [element("direct", address)] : []),
      ...(isReplica ? [element("replicas", `${address} . ${address}`)] : []),
    ];
    if (host === undefined) return sources;
    const { vxlanId } = network;
    return [
      ...sources,
      { kind: "neighbour", device: bridgeName(config, vxlanId), address, mac },
      ...pathResources({ host, hostKey, mac }, network, config),
      ...ipv6MemberResources({ address, mac }, network, { config, isLost }),
      ...(isLost ? [element("lost", address)] : []),
    ];
  });
}

/** The resources for a service's virtual IPs and published ports. */
export function serviceResources(service: NetworkService, context: ServiceContext): Resource[] {
  const { config, networks, targets } = context;
  const vips = service.addresses.flatMap(({ networkId, virtualIp }): Resource[] => {
    const network = networks.get(networkId);
    if (network === undefined || virtualIp === undefined) return [];
    const bridge = bridgeName(config, network.vxlanId);
    const balancer = `vip-${virtualIp}`;
    return [
      { kind: "address", device: bridge, address: `${virtualIp}/32` },
      element("vip_addresses", virtualIp),
      ...balancerResources(balancer, targets(networkId, balancer), {
        entries: [`${bridge} . ${virtualIp}`, `lo . ${virtualIp}`].map((key) => ["vips", key]),
        target: (address, index) => element("vip_targets", `${virtualIp} . ${index}`, address),
      }),
    ];
  });
  return [
    ...vips,
    ...service.ports.flatMap((port) => portResources(port, "ip", context)),
    ...ipv6VipResources(service, context),
    ...service.ports.flatMap((port) => portResources(port, "ip6", context)),
  ];
}

/** The resources for a published port in one address family. */
function portResources(port: PublishedPort, family: Family, context: ServiceContext): Resource[] {
  const { networkId, protocol, publishedPort, targetPort } = port;
  const isSix = family === "ip6";
  const network = context.networks.get(networkId);
  if (network === undefined || (isSix && network.ipv6Subnet === undefined)) return [];
  const taken = context.takenAt(port).filter((address) => isIpv6(address) === isSix);
  if (taken.includes(isSix ? "::" : "0.0.0.0")) return [];
  const six = isSix ? "6" : "";
  const key = `${protocol} . ${publishedPort}`;
  const ipv4 = context.targets(networkId, `${protocol}-${publishedPort}`);
  const members = isSix ? toIpv6(ipv4, network, context) : ipv4;
  return [
    element(`published${six}`, key),
    ...taken.map((address) => element(`taken${six}`, `${address} . ${key}`)),
    ...balancerResources(`${protocol}${six}-${publishedPort}`, members, {
      entries: [[`ports${six}`, key]],
      target: (address, index) =>
        element(
          `${protocol}_targets${six}`,
          `${publishedPort} . ${index}`,
          `${address} . ${targetPort}`,
        ),
    }),
  ];
}

/** The IPv6 addresses of a port's members, which are in its network or in a routing-only one. */
function toIpv6(
  addresses: readonly string[],
  own: OverlayNetwork,
  { networks }: ServiceContext,
): string[] {
  const ranges = [...networks.values()]
    .filter((network) => network === own || network.routingOnly === true)
    .map((network) => ({ subnet: parseSubnet(network.subnet), mapping: mappingOf(network) }));
  return addresses.flatMap((address) => {
    const range = ranges.find(({ subnet }) => subnet && contains(subnet, parseIpv4(address) ?? 0));
    return range?.mapping?.toIpv6(address) ?? [];
  });
}
