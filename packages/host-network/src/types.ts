/** An overlay network on this host. */
export interface OverlayNetwork {
  readonly id: string;
  /** VXLAN network identifier: 1 to 16 777 215, the same on all hosts. */
  readonly vxlanId: number;
  /** IPv4 subnet, e.g. `10.20.0.0/24`. Networks of one host must not overlap. */
  readonly subnet: string;
  /** Whether members have no access to other networks. */
  readonly internal: boolean;
  /**
   * This host's address in the network, different on each host. It is the members' gateway and DNS
   * server, and the source address of connections through virtual IPs and published ports.
   */
  readonly address: string;
  /**
   * MTU in bytes, the same on all hosts. Default: that of the network between the hosts minus 50.
   */
  readonly mtu?: number;
  /**
   * The smallest `HostCapabilities.mtu` of the network's hosts. It limits `mtu`. Default: no limit.
   */
  readonly hostsMtu?: number;
  /**
   * Whether frames between hosts go through WireGuard, which takes 80 more bytes of the MTU.
   * Members on other hosts then need a `hostKey`. Default: no.
   */
  readonly encrypted?: boolean;
  /**
   * Encrypts a plain network without interrupting it, and overrides `encrypted`. Give all hosts one
   * stage before any gets the next, and keep the last. Default: none.
   */
  readonly encryptionStage?: EncryptionStage;
  /**
   * IPv6 subnet, e.g. `fd00:20::/64`, at least as large as `subnet`. Each IPv4 address of the
   * network then has an IPv6 address at the same position: `10.20.0.11` has `fd00:20::b`. Default:
   * no IPv6.
   */
  readonly ipv6Subnet?: string;
  /**
   * Each name of the network also resolves as `NAME.DOMAIN`. Reverse lookups use the first.
   * Default: none.
   */
  readonly domains?: readonly string[];
  /**
   * Whether the network only carries published ports, so that its members do not see each other's
   * names. Default: no.
   */
  readonly routingOnly?: boolean;
  /**
   * Whether members reach only the hosts, and members with which they share a network that is not
   * isolated. Hosts still reach all members. Members need their default `mac`, and other hosts
   * `isHost`. Default: no.
   */
  readonly isolated?: boolean;
}

/** A member's address in one network. */
export interface MemberAddress {
  readonly networkId: string;
  readonly address: string;
  /** Default: `02:42` followed by the IPv4 address, as in Docker Engines before version 28. */
  readonly mac?: string;
}

/**
 * How far a host is in encrypting a plain network.
 *
 * - `accepting`: it sends plain frames, and accepts both kinds. The MTU is already the smaller one.
 * - `sending`: it sends encrypted frames, and accepts both kinds.
 * - `done`: it sends and accepts only encrypted frames.
 */
export type EncryptionStage = "accepting" | "sending" | "done";

/** A container, process or other host with addresses in the networks. */
export interface Member {
  readonly id: string;
  /** Address of the host that the member is on. `undefined`: this host. */
  readonly host: string | undefined;
  /**
   * Public key of that host, from its `capabilities`. Without it, the member cannot be reached in
   * encrypted networks.
   */
  readonly hostKey?: string;
  readonly addresses: readonly MemberAddress[];
  /** DNS names of this member alone, e.g. `web.2.TASKID`. */
  readonly names: readonly string[];
  /** IP addresses of the DNS servers for its external names. Default: those of the host. */
  readonly resolvers?: readonly string[];
  /** The service that the member belongs to. */
  readonly serviceId?: string;
  /**
   * The network in which it gets connections to published ports with the client's IPv4 address. Its
   * host must have called `keepClientAddresses` before it is ready.
   */
  readonly directNetworkId?: string;
  /**
   * Members with the same value are one container. Each sees the names in the networks of all of
   * them.
   */
  readonly groupId?: string;
  /**
   * Whether it gets new connections of its service. Existing connections continue when this becomes
   * false.
   */
  readonly ready: boolean;
  /**
   * Whether the member serves as a fallback while its service has no ready member: for the
   * service's names and virtual IPs, but never for published ports. Default: no.
   */
  readonly standby?: boolean;
  /**
   * Which replica of its service it is. A member and its replacement have the same value. With it,
   * the member's own names and those of its service resolve for itself to its own address, followed
   * by those of the other replicas. If the host has br_netfilter, members with this field see each
   * other's IPv4 addresses through virtual IPs too.
   */
  readonly replica?: string;
  /** Whether the member is another host, whose DNS server can be used as a fallback. */
  readonly isHost?: boolean;
}

/** A service in one network. */
export interface ServiceAddress {
  readonly networkId: string;
  /**
   * Virtual IP that distributes connections over the ready members. Without it, the names resolve
   * to the members' addresses.
   */
  readonly virtualIp?: string;
  /** DNS names: the service's name and aliases. */
  readonly names: readonly string[];
}

/** A port of this host that forwards connections to the ready members of a service on any host. */
export interface PublishedPort {
  readonly protocol: "tcp" | "udp";
  readonly publishedPort: number;
  readonly targetPort: number;
  /**
   * The network through which the members are reached. It cannot be internal. If it is
   * `routingOnly`, the port also reaches the service's members in other such networks.
   */
  readonly networkId: string;
}

/** A group of members with common names, virtual IPs and published ports. */
export interface NetworkService {
  readonly id: string;
  readonly addresses: readonly ServiceAddress[];
  readonly ports: readonly PublishedPort[];
  /** Services with the same number, from 1 to 2³¹, are siblings. Default: it has none. */
  readonly siblingGroup?: number;
  /**
   * Whether members of its siblings see its virtual IP as the source of its TCP connections over
   * IPv4. That needs `Member.replica`, and br_netfilter on both hosts, unless the connection goes
   * to a virtual IP and stays on one host. Default: no.
   */
  readonly callsFromVirtualIp?: boolean;
  /**
   * Whether its members reach the members and virtual IPs of all such services in isolated networks
   * too. Default: no.
   */
  readonly exemptFromIsolation?: boolean;
}

/** Added or changed items, and ids of removed ones. Removing an unknown id does nothing. */
export interface Changes<T> {
  readonly put?: readonly T[];
  readonly remove?: readonly string[];
}

/**
 * Changes that are applied together, in any order. Members and services can refer to networks that
 * this host does not have; they have no effect until it does.
 */
export interface NetworkChange {
  readonly networks?: Changes<OverlayNetwork>;
  readonly members?: Changes<Member>;
  readonly services?: Changes<NetworkService>;
}

/** The complete desired state. */
export interface NetworkState {
  readonly networks: readonly OverlayNetwork[];
  readonly members: readonly Member[];
  readonly services: readonly NetworkService[];
}

/** A part of the desired state that could not be applied. It is retried automatically. */
export interface HostNetworkObstacle {
  /**
   * `host`: no change takes effect, e.g. because `nft` fails. `program`: some traffic fails,
   * or is not isolated, because the program or kernel module `id` is missing. Otherwise the kind of
   * the item that waits.
   */
  readonly kind: "host" | "program" | "network" | "member" | "service";
  /** Id of the item. */
  readonly id?: string;
  /** The cause, for users. */
  readonly message: string;
  /**
   * `conflict`: another item has its subnet, address, VXLAN id or port. It waits until that one is
   * removed.
   */
  readonly reason?: "conflict";
}

/** A member's network namespace, and its address in one network. */
export interface MemberNamespace {
  readonly networkId: string;
  readonly address: string;
  /** File of the namespace, e.g. `/proc/PID/ns/net`. */
  readonly namespace: string;
}
