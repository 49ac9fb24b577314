import type { Member, OverlayNetwork } from "../types.ts";
import { bridgeName, type HostConfig } from "./config.ts";
import { ipv6MemberResources, ipv6NetworkResources } from "./derive-ipv6.ts";
import { isolatedNetworkResources } from "./derive-isolation.ts";
import { pathResources, tunnelResources } from "./derive-tunnels.ts";
import { macOf } from "./ipv4.ts";
import { mtuOf } from "./mtu.ts";
import { element, type Resource } from "./resource.ts";
import { USED_SENTINELS } from "./table.ts";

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
    element("used", USED_SENTINELS.ip),
    ...ipv6NetworkResources(network, config),
    ...isolatedNetworkResources(network, config),
  ];
}

/** The resources that this host needs for a member. Most are for members on other hosts. */
export function memberResources(
  { host, hostKey, addresses, directNetworkId, replica }: Member,
  networks: ReadonlyMap<string, OverlayNetwork>,
  { config, isLost }: { readonly config: HostConfig; readonly isLost: boolean },
): Resource[] {
  const resources: Resource[] = [];
  for (const { networkId, address, mac = macOf(address) } of addresses) {
    const network = networks.get(networkId);
    if (network === undefined) continue;
    if (networkId === directNetworkId) resources.push(element("direct", address));
    if (replica !== undefined && network.routingOnly !== true) {
      resources.push(element("replicas", `${address} . ${address}`));
    }
    if (host === undefined) continue;
    resources.push(
      { kind: "neighbour", device: bridgeName(config, network.vxlanId), address, mac },
      ...pathResources({ host, hostKey, mac }, network, config),
      ...ipv6MemberResources({ address, mac }, network, { config, isLost }),
    );
    if (isLost) resources.push(element("lost", address));
  }
  return resources;
}

/**
 * Whether other members may need this resource of a member too, because it belongs to the member's
 * host, or to a MAC address that the caller has chosen. All others belong to one of its IP
 * addresses, which are unique.
 */
export function isShared(resource: Resource, { addresses }: Member): boolean {
  if (resource.kind === "path") return addresses.some(({ mac }) => mac === resource.mac);
  if (resource.kind === "element") return resource.set === "peers" || resource.set === "peers6";
  return resource.kind === "peer";
}
