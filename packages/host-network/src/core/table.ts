/**
 * Marks connections through a virtual IP or published port; only these get a new source address.
 * Uses a single bit, because other programs may use the other bits.
 */
export const CONNECTION_MARK = "0x10000000";

/**
 * Marks the UDP flows among them. The kernel can filter its connections by mark, but not by member.
 */
export const UDP_FLOW_MARK = "0x20000000";

/**
 * Holds a number for the next lookup, because nft 1.0.2 refuses `numgen` and raw payloads as parts
 * of a key. Other programs use the marks of packets and connections. The priority of a packet only
 * chooses its queue.
 */
export const NUMBER = "meta priority";

/** The set to which a rule adds the members that get connections; see `used-members.ts`. */
export const USED_SET = "used";

/**
 * The only elements of {@link USED_SET} that are resources. They are missing after the set was
 * flushed, so that a comparison notices that.
 */
export const USED_SENTINELS = { ip: "0.0.0.0 . tcp", ip6: ":: . tcp" } as const;

/** IPv4 or IPv6, as nftables names them. */
export type Family = "ip" | "ip6";

/** The family of a table. That of `table-bridge.ts` sees frames. */
type TableFamily = Family | "bridge";

/** Settings that the table depends on. */
export interface TableOptions {
  readonly table: string;
  readonly vxlanPort: number;
  /** Port of the DNS server on `127.0.0.1`. */
  readonly dnsPort: number;
}

/** Definitions of the sets and maps. */
export const SETS = [
  // Interface and address → what to do with the connection. With the interface, other networks
  // cannot use the address.
  "map vips { type ifname . ipv4_addr : verdict; }",
  "map ports { type inet_proto . inet_service : verdict; }",
  // Address or port, and a number from 0 → member. The balancer chooses the number.
  "map vip_targets { type ipv4_addr . classid : ipv4_addr; }",
  "map tcp_targets { type inet_service . classid : ipv4_addr . inet_service; }",
  "map udp_targets { type inet_service . classid : ipv4_addr . inet_service; }",
  // Bridge → this host's address in its network.
  "map gateways { type ifname : ipv4_addr; }",
  // These addresses again: alone, and with their bridge.
  "set gateway_addresses { type ipv4_addr; }",
  "set gateway_bridges { type ifname . ipv4_addr; }",
  "set vip_addresses { type ipv4_addr; }",
  "set published { type inet_proto . inet_service; }",
  // Addresses at which another program listens on a published port.
  "set taken { type ipv4_addr . inet_proto . inet_service; }",
  // Bridges: all; all as pairs with themselves; those of internal networks.
  "set overlays { type ifname; }",
  "set bridged { type ifname . ifname; }",
  "set internal { type ifname; }",
  // Subnets whose members can reach other networks.
  "set outbound { type ipv4_addr; flags interval; }",
  // VXLAN id → the same number, and the hosts that may send frames for each number.
  "map vxlan_ids { typeof @th,96,24 : meta priority; }",
  "set peers { type ipv4_addr . classid; }",
  // Members that send their replies back through the host that received the connection.
  "set direct { type ipv4_addr; }",
  // Members that are replicas, as pairs with themselves.
  "set replicas { type ipv4_addr . ipv4_addr; }",
  // Member on this host → its group of siblings. Any member and its group → the virtual IP that its
  // siblings see.
  "map sibling_groups { type ipv4_addr : classid; }",
  "map sibling_sources { type ipv4_addr . classid : ipv4_addr; }",
  // Members to which this host has translated a connection, with its protocol.
  "set used { type ipv4_addr . inet_proto; flags dynamic; }",
  // Members on lost hosts.
  "set lost { type ipv4_addr; }",
  // Interfaces between which packets must not be forwarded, because this host did not do so before.
  "set unrouted { type ifname; }",
] as const;

export type Ipv4Set = (typeof SETS)[number] extends `${string} ${infer Name} {${string}`
  ? Name
  : never;

/** An nftables match: no other program listens at the packet's destination. */
const NOT_TAKEN = "ip daddr . meta l4proto . th dport != @taken";

/**
 * Skips source NAT between replicas, even through a virtual IP: clusters such as Redis connect back
 * to the source address. The replies are then bridged, and only br_netfilter translates them. With
 * that module the first packet is bridged too, so it has no input device.
 */
const KEEP_SOURCE_OF_REPLICAS =
  "iif 0 ct original ip daddr @vip_addresses ip saddr . ip saddr @replicas ip daddr . ip daddr @replicas ip saddr . ip daddr != @replicas accept";

/**
 * Only the receiving host can give a connection a virtual IP as its source: each host has that
 * address, so the replies would not leave this one. The packet goes to a member's interface, where
 * its priority has no effect.
 */
const SHOW_VIRTUAL_IP_TO_SIBLINGS = `meta l4proto tcp ${NUMBER} set ip daddr map @sibling_groups snat to ip saddr . ${NUMBER} map @sibling_sources`;

/**
 * Returns the rule that resets the priority of a connection's first packet, where the load balancer
 * stored the index of the chosen member.
 */
export function resetPriority(): string {
  return `ct mark & ${CONNECTION_MARK} == ${CONNECTION_MARK} ${NUMBER} set none`;
}

/** Rules that add the target of a new connection to {@link USED_SET}. */
export function noteUsedMembers(family: Family): string[] {
  const six = family === "ip6" ? "6" : "";
  const add = `add @${USED_SET}${six} { ${family} daddr . meta l4proto }`;
  return ["tcp", "udp"].map(
    (protocol) => `meta l4proto ${protocol} ct status dnat oifname @overlays${six} ${add}`,
  );
}

/**
 * Rules that accept VXLAN frames only from other hosts. A container's frames would get this host's
 * address, and could enter any of its networks.
 */
export function frameRules(family: Family, vxlanPort: number): string[] {
  const six = family === "ip6" ? "6" : "";
  const frames = `udp dport ${vxlanPort} ${NUMBER} set @th,96,24 map @vxlan_ids${six}`;
  return [
    `${frames} ${family} saddr . ${NUMBER} != @peers${six} drop`,
    `${frames} iifname @overlays${six} drop`,
  ];
}

/**
 * Drops a member's packet for another network if its source is not of a member, and the answer
 * would go elsewhere. NAT would leave that address, so it could pass for a trusted machine.
 */
export function forgedSourceRule(family: Family): string {
  const six = family === "ip6" ? "6" : "";
  const isForeign = `${family} saddr != @outbound${six} fib saddr . iif oif missing`;
  return `iifname @overlays${six} ct state new ${isForeign} fib daddr . iif oif missing drop`;
}

/** The chains that decide where a connection goes. If a chain has a hook, it is the first line. */
function translatingChains({ dnsPort }: TableOptions): TableDefinition["chains"] {
  const toPorts = `fib daddr type local ${NOT_TAKEN} meta l4proto . th dport vmap @ports`;
  return {
    names: [
      `udp dport 53 dnat to 127.0.0.1:${dnsPort}`,
      `tcp dport 53 dnat to 127.0.0.1:${dnsPort}`,
    ],
    refuse: ["meta l4proto tcp reject with tcp reset", "reject with icmp type port-unreachable"],
    // Refuses before this or another program, such as Docker, translates the address. A later reset
    // would not reach a member: with br_netfilter it is not translated back.
    strays: [
      "iifname @overlays ip daddr 127.0.0.0/8 drop",
      "ip daddr @vip_addresses jump refuse",
      "ip daddr @gateway_addresses iifname . ip daddr != @gateway_bridges jump refuse",
      "iifname @internal fib daddr type local jump refuse",
    ],
    // Runs before addresses are translated, so that the reset comes from the address that the
    // client knows.
    lost_hosts: [
      "type filter hook prerouting priority -150; policy accept;",
      "ct direction original ct reply ip saddr @lost jump refuse",
      forgedSourceRule("ip"),
    ],
    prerouting: [
      "type nat hook prerouting priority -110; policy accept;",
      "iifname . ip daddr vmap @vips",
      "ct state new jump strays",
      toPorts,
    ],
    // The same for connections of processes on this host.
    output: [
      "type nat hook output priority -110; policy accept;",
      "oifname . ip daddr vmap @vips",
      // Virtual IPs are addresses of this host, but have no published ports.
      `ip daddr != @vip_addresses ${toPorts}`,
    ],
    postrouting: [
      "type nat hook postrouting priority 90; policy accept;",
      resetPriority(),
      ...noteUsedMembers("ip"),
      `meta l4proto udp ct mark & ${CONNECTION_MARK} == ${CONNECTION_MARK} ct mark set ct mark | ${UDP_FLOW_MARK}`,
      SHOW_VIRTUAL_IP_TO_SIBLINGS,
      KEEP_SOURCE_OF_REPLICAS,
      // Clients on this host or in its networks need a new source address anyway.
      "ip daddr @direct ip saddr != @outbound fib saddr type != local accept",
      `ct mark & ${CONNECTION_MARK} == ${CONNECTION_MARK} snat to oifname map @gateways`,
      'oifname != "lo" oifname != @overlays ip saddr @outbound masquerade',
    ],
  };
}

/** The chains that check packets after their translation. */
function filteringChains({ vxlanPort, dnsPort }: TableOptions): TableDefinition["chains"] {
  return {
    input: [
      "type filter hook input priority -10; policy accept;",
      ...frameRules("ip", vxlanPort),
      "ct state established,related accept",
      // Members of internal networks reach only the DNS server.
      `iifname @internal ct status dnat ip daddr 127.0.0.1 th dport ${dnsPort} accept`,
      "iifname @internal jump refuse",
      "ct status dnat accept",
      // The SYN that wakes a process of this host; see `wake-clients.ts`. Its address may be a
      // virtual IP.
      'iifname "lo" ct state untracked meta l4proto tcp accept',
      // The bridges accept packets for 127.0.0.0/8 because of published ports and DNS. Drop all
      // others.
      "iifname @overlays ip daddr 127.0.0.0/8 drop",
      // Without ready members, refuse connections here, so that they do not reach a service of the
      // host itself.
      "ip daddr @vip_addresses jump refuse",
      `meta l4proto . th dport @published ${NOT_TAKEN} jump refuse`,
    ],
    forward: [
      "type filter hook forward priority -10; policy accept;",
      "iifname . oifname @bridged accept",
      ...frameRules("ip", vxlanPort),
      "iifname @internal jump refuse",
      "oifname @internal jump refuse",
      "ct state established,related accept",
      "ct status dnat accept",
      "oifname @overlays jump refuse",
      "iifname @unrouted oifname @unrouted drop",
    ],
    local_output: [
      "type filter hook output priority -10; policy accept;",
      "ct direction original ct reply ip saddr @lost jump refuse",
      // Another program has translated a virtual IP without ready members.
      `ct state new ct status dnat ct original ip daddr @vip_addresses ct mark & ${CONNECTION_MARK} == 0 jump refuse`,
      // Members must keep using the virtual IP, so they must not learn a direct route.
      "oifname @overlays icmp type redirect drop",
    ],
  };
}

/** The part of an nftables table that does not depend on the state. */
export interface TableDefinition<F extends TableFamily = TableFamily> {
  readonly family: F;
  readonly table: string;
  readonly sets: readonly string[];
  readonly chains: Readonly<Record<string, string[]>>;
}

/** The table for IPv4 packets. */
export function ipv4Table(options: TableOptions): TableDefinition<"ip"> {
  const chains = { ...translatingChains(options), ...filteringChains(options) };
  return { family: "ip", table: options.table, sets: SETS, chains };
}

/** The family of the table that has this set or balancer: `peers6` and `tcp6-80` are for IPv6. */
export function familyOf(name: string): TableFamily {
  if (name.startsWith("isolated_")) return "bridge";
  return /^[a-z_]+6(-|$)/.test(name) ? "ip6" : "ip";
}

/**
 * Commands that create the table, or update the static part of an existing one. Connections
 * continue.
 */
export function tableCommands(definition: TableDefinition): string[] {
  const table = `${definition.family} ${definition.table}`;
  const chains = Object.entries(definition.chains);
  const used = `${USED_SET}${definition.family === "ip6" ? "6" : ""}`;
  const hookOf = ([first = ""]: string[]): string =>
    first.startsWith("type ") ? `{ ${first} }` : "";
  return [
    `add table ${table}`,
    ...definition.sets.map((set) => `add ${set.replace(/^(\w+) /, `$1 ${table} `)}`),
    ...chains.map(([name, lines]) => `add chain ${table} ${name} ${hookOf(lines)}`.trimEnd()),
    ...chains.map(([name]) => `flush chain ${table} ${name}`),
    // The set lacks the connections that began while its rules were missing.
    ...(definition.family === "bridge" ? [] : [`flush set ${table} ${used}`]),
    ...chains.flatMap(([name, lines]) =>
      lines
        .filter((line) => !line.startsWith("type "))
        .map((rule) => `add rule ${table} ${name} ${rule}`),
    ),
  ];
}

/**
 * A load balancer with more targets chooses at random. Round-robin starts again with each change of
 * their number, so during a long update, all quiet hosts would choose the same few.
 */
const ROUND_ROBIN_TARGETS_MAX = 32;

/** The rule of a load balancer, which chooses among the members of a virtual IP or port. */
export function balancerRule(chain: string, targets: number): string {
  const mode = targets > ROUND_ROBIN_TARGETS_MAX ? "random" : "inc";
  const choose = `ct mark set ct mark | ${CONNECTION_MARK} ${NUMBER} set numgen ${mode} mod ${targets}`;
  const family = familyOf(chain);
  const [, kind = "", six = ""] = /^([a-z]+)(6?)-/.exec(chain) ?? [];
  return kind === "vip"
    ? `${choose} dnat to ${family} daddr . ${NUMBER} map @vip_targets${six}`
    : `${choose} dnat ${family} to ${kind} dport . ${NUMBER} map @${kind}_targets${six}`;
}
