import {
  ENCRYPTION_HEADER_BYTES,
  IPV6_MTU_MIN,
  MTU_MIN,
  VXLAN_OVER_IPV6_HEADER_BYTES,
  WIREGUARD_BLOCK_BYTES,
} from "../limits.ts";
import type { OverlayNetwork } from "../types.ts";
import type { HostConfig } from "./config.ts";
import { usesWireGuard } from "./encryption.ts";

/** The MTU of a network on this host. */
export function mtuOf(network: OverlayNetwork, config: HostConfig): number {
  const { mtu = config.mtu, hostsMtu = Infinity, ipv6Subnet } = network;
  const limit = usesWireGuard(network)
    ? Math.min(hostsMtu, config.mtu) - ENCRYPTION_HEADER_BYTES
    : hostsMtu;
  // Below the minimum, the hosts fragment the packets of the tunnel.
  return Math.max(Math.min(mtu, limit), ipv6Subnet === undefined ? MTU_MIN : IPV6_MTU_MIN);
}

/**
 * Lowers a host's MTU for plain networks until its largest encrypted packets need no padding. A
 * sender with a larger MTU would pad them beyond what this host can receive.
 */
export function withoutPadding(mtu: number): number {
  const payloadBytes = mtu - ENCRYPTION_HEADER_BYTES + VXLAN_OVER_IPV6_HEADER_BYTES;
  return mtu - (payloadBytes % WIREGUARD_BLOCK_BYTES);
}
