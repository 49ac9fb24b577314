import { PEER_NETWORKS_MAX } from "../limits.ts";
import type { HostConfig } from "./config.ts";
import { NUMBER, type TableDefinition } from "./table.ts";

/** The device group of the bridge ports of pinned members; see `pin-member.ts`. */
export const PINNED_GROUP = "22343";

/** Definitions of the sets and maps. `familyOf` knows them by their prefix. */
const SETS = [
  // The isolated networks: the MAC addresses of their subnets, and these subnets.
  "set isolated_macs { type ether_addr; flags interval; }",
  "set isolated_subnets { type ipv4_addr; flags interval; }",
  "set isolated_subnets6 { type ipv6_addr; flags interval; }",
  // `PINNED_GROUP`. As a constant, it would drop frames while the other sets are empty.
  "set isolated_groups { type devgroup; }",
  // The hosts in these networks.
  "set isolated_hosts { type ether_addr; }",
  "set isolated_gateways { type ipv4_addr; }",
  "set isolated_gateways6 { type ipv6_addr; }",
  // Members on this host: alone, and with each of their addresses.
  "set isolated_locals { type ether_addr; }",
  "set isolated_sources { type ether_addr . ipv4_addr; }",
  "set isolated_sources6 { type ether_addr . ipv6_addr; }",
  // Member on this host and a number from 1 → VXLAN id of one of its other networks. Any member
  // with the id of each of its other networks.
  "map isolated_networks { type ether_addr . classid : classid; }",
  "set isolated_peers { type ether_addr . classid; }",
  // Members and virtual IPs of exempt services.
  "set isolated_exempt { type ether_addr; }",
  "set isolated_exempt_vips { type ipv4_addr; }",
  "set isolated_exempt_vips6 { type ipv6_addr; }",
] as const;

export type BridgeSet = (typeof SETS)[number] extends `${string} ${infer Name} {${string}`
  ? Name
  : never;

/** Accepts a frame if its receiver is in the sender's network with this number. */
function peerRule(number: number): string {
  const network = `${NUMBER} set ${number} ${NUMBER} set ether saddr . ${NUMBER} map @isolated_networks`;
  return `${network} ether daddr . ${NUMBER} @isolated_peers ${NUMBER} set none accept`;
}

/**
 * The table that keeps the members of isolated networks apart. Each host checks the frames of its
 * own members, before the bridge learns their source and before br_netfilter translates them.
 *
 * MAC addresses tell the network of a frame, so the rules hold from the first frame of a new port.
 * The name of its bridge would need a kernel option that not every host has.
 */
export function bridgeTable({
  table,
  devicePrefix,
}: Pick<HostConfig, "table" | "devicePrefix">): TableDefinition {
  const solicitation = "icmpv6 type nd-neighbor-solicit";
  const chains = {
    prerouting: [
      "type filter hook prerouting priority -200; policy accept;",
      `iifname "${devicePrefix}x-*" accept`,
      `iifname "${devicePrefix}y-*" accept`,
      // Ports with which the host tests itself. No member can choose the name of its port.
      `iifname "${devicePrefix}t-*" accept`,
      "ether saddr @isolated_macs goto from_member",
      "ether daddr @isolated_macs drop",
    ],
    from_member: [
      "ether saddr . ip saddr @isolated_sources goto to_any",
      "ether saddr . ip6 saddr @isolated_sources6 goto to_any",
      "ether saddr . arp saddr ip @isolated_sources arp saddr ether . arp saddr ip @isolated_sources accept",
      `ether saddr @isolated_locals ip6 saddr fe80::/10 ${solicitation} accept`,
      "drop",
    ],
    to_any: [
      "ether daddr @isolated_hosts goto to_host",
      `${solicitation} accept`,
      "ether saddr @isolated_exempt ether daddr @isolated_exempt accept",
      ...Array.from({ length: PEER_NETWORKS_MAX }, (_, index) => peerRule(index + 1)),
      "drop",
    ],
    // A host would route the packet to another member, or translate a virtual IP.
    to_host: [
      "ip daddr @isolated_gateways accept",
      "ip6 daddr @isolated_gateways6 accept",
      "ether saddr @isolated_exempt ip daddr @isolated_exempt_vips accept",
      "ether saddr @isolated_exempt ip6 daddr @isolated_exempt_vips6 accept",
      "ip daddr @isolated_subnets drop",
      "ip6 daddr @isolated_subnets6 drop",
    ],
    // A broadcast from a made-up MAC address has nothing that tells its network.
    forward: [
      "type filter hook forward priority -200; policy accept;",
      "oifgroup @isolated_groups ether saddr != @isolated_macs drop",
    ],
  };
  return { family: "bridge", table, sets: SETS, chains };
}
