import { wireGuardPrefix } from "./encryption.ts";
import type { TableDefinition, TableOptions } from "./table.ts";
import {
  CONNECTION_MARK,
  forgedSourceRule,
  frameRules,
  noteUsedMembers,
  resetPriority,
  SETS,
} from "./table.ts";

/** The sets of `table.ts`, for IPv6. Source addresses are kept only for IPv4. */
const SETS6 = SETS.filter((set) => !/^\w+ (direct|replicas|sibling_\w+) /.test(set)).map((set) =>
  set.replace(" {", "6 {").replaceAll("ipv4_addr", "ipv6_addr"),
);

const NOT_TAKEN = "ip6 daddr . meta l4proto . th dport != @taken6";

/** The kernel does not route packets from ::1 to other devices. */
const TO_PORTS = `ip6 daddr != ::1 fib daddr type local ${NOT_TAKEN} meta l4proto . th dport vmap @ports6`;

/**
 * The table for IPv6 packets: those of networks with IPv6, and VXLAN between IPv6 addresses, which
 * includes encrypted networks. It follows the table for IPv4, whose comments apply.
 */
export function ipv6Table(
  options: TableOptions & { readonly devicePrefix: string },
): TableDefinition<"ip6"> {
  const { table, vxlanPort } = options;
  const bridges = `"${options.devicePrefix}-*"`;
  const wireGuard = `"${wireGuardPrefix(options)}*"`;
  const chains = {
    refuse: ["meta l4proto tcp reject with tcp reset", "reject with icmpv6 type port-unreachable"],
    strays: [
      "ip6 daddr @vip_addresses6 jump refuse",
      "ip6 daddr @gateway_addresses6 iifname . ip6 daddr != @gateway_bridges6 jump refuse",
      "iifname @internal6 fib daddr type local jump refuse",
    ],
    lost_hosts: [
      "type filter hook prerouting priority -150; policy accept;",
      // Other hosts get nothing but VXLAN through WireGuard.
      `iifname ${wireGuard} udp dport ${vxlanPort} accept`,
      `iifname ${wireGuard} drop`,
      "ct direction original ct reply ip6 saddr @lost6 jump refuse",
      forgedSourceRule("ip6"),
    ],
    prerouting: [
      "type nat hook prerouting priority -110; policy accept;",
      "iifname . ip6 daddr vmap @vips6",
      "ct state new jump strays",
      TO_PORTS,
    ],
    output: [
      "type nat hook output priority -110; policy accept;",
      "oifname . ip6 daddr vmap @vips6",
      TO_PORTS,
    ],
    postrouting: [
      "type nat hook postrouting priority 90; policy accept;",
      resetPriority(),
      ...noteUsedMembers("ip6"),
      `ct mark & ${CONNECTION_MARK} == ${CONNECTION_MARK} snat to oifname map @gateways6`,
      'oifname != "lo" oifname != @overlays6 ip6 saddr @outbound6 masquerade',
    ],
    input: [
      "type filter hook input priority -10; policy accept;",
      ...frameRules("ip6", vxlanPort),
      "ct state established,related accept",
      "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept",
      "iifname @internal6 jump refuse",
      `meta l4proto . th dport @published6 ${NOT_TAKEN} jump refuse`,
    ],
    forward: [
      "type filter hook forward priority -10; policy accept;",
      "ip6 daddr @vip_addresses6 ct state new jump refuse",
      "iifname . oifname @bridged6 accept",
      ...frameRules("ip6", vxlanPort),
      // Members of networks without IPv6 have link-local addresses, and could use this host as
      // their router.
      `iifname ${bridges} iifname != @overlays6 oifname != ${bridges} drop`,
      "iifname @internal6 jump refuse",
      "oifname @internal6 jump refuse",
      "ct state established,related accept",
      "ct status dnat accept",
      "oifname @overlays6 jump refuse",
      "iifname @unrouted6 oifname @unrouted6 drop",
    ],
    local_output: [
      "type filter hook output priority -10; policy accept;",
      "ct direction original ct reply ip6 saddr @lost6 jump refuse",
      "ip6 daddr @vip_addresses6 ct state new jump refuse",
      "oifname @overlays6 icmpv6 type nd-redirect drop",
    ],
  };
  return { family: "ip6", table, sets: SETS6, chains };
}
