import { IPV6_MTU_MIN } from "../limits.ts";
import type { OverlayNetwork } from "../types.ts";
import { bridgeName, type HostConfig } from "./config.ts";
import { mappingOf } from "./ipv6.ts";
import { mtuOf } from "./mtu.ts";
import { element, type Resource } from "./resource.ts";
import { USED_SENTINELS } from "./table.ts";

/**
 * The source of a bridge's neighbour solicitations. Its automatic link-local address can be used
 * only after two seconds. Docker adds the same address to its bridges.
 */
export const BRIDGE_LINK_LOCAL = "fe80::1";

/** The resources that a network needs for IPv6. */
export function ipv6NetworkResources(network: OverlayNetwork, config: HostConfig): Resource[] {
  const mapping = mappingOf(network);
  const bridge = bridgeName(config, network.vxlanId);
  const setting = (path: string, value: string): Resource => ({ kind: "setting", path, value });
  if (mapping === undefined) {
    // Disable IPv6 on the bridge of an internal network, or members could reach this host's
    // programs at its link-local address. A bridge whose MTU is too small for IPv6 has no such
    // setting.
    const isClosed =
      network.internal && config.hasIpv6 === true && mtuOf(network, config) >= IPV6_MTU_MIN;
    return isClosed ? [setting(`net/ipv6/conf/${bridge}/disable_ipv6`, "1")] : [];
  }
  const gateway = mapping.toIpv6(network.address);
  return [
    setting(`net/ipv6/conf/${bridge}/disable_ipv6`, "0"),
    // Ignore router advertisements, so that members cannot change this host's routes.
    setting(`net/ipv6/conf/${bridge}/accept_ra`, "0"),
    // Answer neighbour solicitations for virtual IPs (proxy NDP), without delay.
    setting(`net/ipv6/conf/${bridge}/forwarding`, "1"),
    setting(`net/ipv6/conf/${bridge}/proxy_ndp`, "1"),
    setting(`net/ipv6/neigh/${bridge}/proxy_delay`, "0"),
    { kind: "address", device: bridge, address: `${BRIDGE_LINK_LOCAL}/64` },
    { kind: "address", device: bridge, address: `${gateway}/${mapping.prefixLength}` },
    element("overlays6", bridge),
    element("bridged6", `${bridge} . ${bridge}`),
    element("gateways6", bridge, gateway),
    element("gateway_addresses6", gateway),
    element("gateway_bridges6", `${bridge} . ${gateway}`),
    network.internal ? element("internal6", bridge) : element("outbound6", mapping.subnet),
    element("used6", USED_SENTINELS.ip6),
  ];
}

/**
 * The resources for the IPv6 address of a member on another host. `address` is its IPv4 address.
 */
export function ipv6MemberResources(
  { address, mac }: { readonly address: string; readonly mac: string },
  network: OverlayNetwork,
  { config, isLost }: { readonly config: HostConfig; readonly isLost: boolean },
): Resource[] {
  const own = mappingOf(network)?.toIpv6(address);
  if (own === undefined) return [];
  return [
    { kind: "neighbour", device: bridgeName(config, network.vxlanId), address: own, mac },
    ...(isLost ? [element("lost6", own)] : []),
  ];
}
