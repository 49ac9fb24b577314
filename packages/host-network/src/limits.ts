/** Networks of a host, with two network devices each. Changes that exceed it are refused. */
export const NETWORKS_MAX = 1_000;

/**
 * Members of all networks of a host. Changes that exceed it are refused. For each member on another
 * host, the kernel has two table entries, which are read in every comparison.
 */
export const MEMBERS_MAX = 20_000;

/** Services that a host can reach. Changes that exceed it are refused. */
export const SERVICES_MAX = 10_000;

/** Characters of an id. Longer ones are refused. */
export const ID_LENGTH_MAX = 256;

/** Characters of a DNS name. Longer ones are refused. */
export const NAME_LENGTH_MAX = 253;

/** Highest VXLAN id: the field has 24 bits. */
export const VXLAN_ID_MAX = 16_777_215;

/** Smallest MTU of a network, which every IPv4 host must support. Smaller ones are refused. */
export const MTU_MIN = 576;

/** Largest MTU of a network. */
export const MTU_MAX = 65_485;

/**
 * Characters of a transaction that is sent to the running `nft`. Longer ones are passed to a new
 * process, which reads them faster.
 */
export const COPROCESS_TRANSACTION_CHARS_MAX: number = 64 * 1024;

/**
 * Characters after which the running `nft` is replaced at the next comparison, because it keeps
 * them in memory.
 */
export const NFT_INPUT_CHARS_MAX: number = 256 * 1024;

/**
 * Characters of output after which a kernel event monitor is restarted at the next comparison, to
 * free its memory.
 */
export const MONITOR_OUTPUT_CHARS_MAX: number = 256 * 1024;

/** Time for which a half-closed TCP connection may be idle. Then its next packets are lost. */
export const HALF_CLOSED_SECONDS = 3_600;

/** TTL of DNS responses in seconds. Short, because members change often. */
export const DNS_TTL_SECONDS = 1;

/**
 * Bytes of a UDP response, which fit every network's MTU. Longer ones are truncated, and clients
 * retry over TCP.
 */
export const DNS_DATAGRAM_BYTES_MAX = 1_232;

/**
 * UDP responses that the DNS server keeps until the next change. When there are more, it drops all
 * of them.
 */
export const DNS_CACHED_MAX = 2_048;

/**
 * Simultaneous TCP connections to the DNS server. More are closed immediately. Clients try UDP
 * first.
 */
export const DNS_CONNECTIONS_MAX = 512;

/** Time after which an idle TCP connection to the DNS server is closed. */
export const DNS_CONNECTION_IDLE_MS = 10_000;

/** Ports that the DNS server tries before it fails. */
export const DNS_PORT_ATTEMPTS_MAX = 16;

/** Queries that wait for other DNS servers. More get an error, and clients try again. */
export const DNS_FORWARDED_MAX = 1_024;

/** Time for another DNS server to respond before the next one is tried. */
export const DNS_FORWARD_TIMEOUT_MS = 2_000;

/** Time for which the host's own list of DNS servers is used before it is read again. */
export const DNS_HOST_RESOLVERS_AGE_MS = 1_000;

/**
 * Minimum interval between saves of the names for the fallback DNS server. After a crash, it lacks
 * the changes of the last interval.
 */
export const NAMES_SAVE_INTERVAL_MS = 1_000;

/**
 * Members and services that are saved per second. With more of them, the time between two saves is
 * longer.
 */
export const NAMES_SAVED_PER_SECOND = 2_000;

/**
 * Changed members and services that one save appends to the names for the fallback DNS server. With
 * more, it rewrites the whole file.
 */
export const NAMES_APPENDED_MAX = 1_000;

/** How often the fallback DNS server checks whether the next process has taken over. */
export const FALLBACK_DNS_POLL_MS = 1_000;

/** Default UDP port of the tunnels: the registered port of VXLAN. */
export const VXLAN_PORT_DEFAULT = 4_789;

/** Overhead of a tunnel per packet in bytes: Ethernet, IPv4, UDP and VXLAN headers. */
export const VXLAN_HEADER_BYTES = 50;

/** The same between hosts with IPv6 addresses, whose header is 20 bytes longer. */
export const VXLAN_OVER_IPV6_HEADER_BYTES = 70;

/** Further overhead in an encrypted network: IPv6, UDP and WireGuard headers. */
export const ENCRYPTION_HEADER_BYTES = 80;

/** WireGuard pads what it encrypts to a multiple of this, up to the MTU of the sender's device. */
export const WIREGUARD_BLOCK_BYTES = 16;

/** Smallest MTU that IPv6 allows. Networks with IPv6 have at least this one. */
export const IPV6_MTU_MIN = 1_280;

/** Default UDP port of WireGuard. It is not the usual one, which a VPN of the host may use. */
export const WIREGUARD_PORT_DEFAULT = 4_788;

/**
 * Interval of WireGuard's packets to an idle peer. They also start the handshake as soon as a peer
 * is added.
 */
export const WIREGUARD_KEEPALIVE_SECONDS = 25;

/** Peers that one `wg` process changes. */
export const WIREGUARD_PEERS_AT_ONCE_MAX = 500;

/**
 * Preferred port of the DNS server on 127.0.0.1. With a fixed port, clients also reach the next
 * process.
 */
export const DNS_PORT_PREFERRED = 25_353;

/** How often the kernel is compared with the desired state, to revert changes of other programs. */
export const COMPARISON_INTERVAL_MS = 60_000;

/**
 * A comparison reads the entries of all members. So with more than 1,000 of them, the interval
 * grows.
 */
export const COMPARISON_INTERVAL_MS_PER_MEMBER = 60;

/**
 * Comparisons in a row that are skipped while nothing has changed. The next one covers a monitor
 * that hangs.
 */
export const SKIPPED_COMPARISONS_MAX = 9;

/** How often ports that other programs use, and changes that failed, are tried again. */
export const RETRY_INTERVAL_MS = 5_000;

/**
 * Time from the removal of rules or devices by another program until the repair. Firewalls reload
 * in several steps, which are then repaired together.
 */
export const REPAIR_DELAY_MS = 100;

/**
 * UDP flows that have moved to another member and are still in use. More stay with their member
 * until it is removed.
 */
export const MOVED_FLOWS_MAX = 32_768;

/**
 * Time without a datagram after which a moved UDP flow is forgotten. The kernel forgets UDP flows
 * after two minutes.
 */
export const MOVED_FLOW_IDLE_MS = 180_000;

/**
 * Waiting clients of a lost host whose connections are reset immediately. Others get the reset when
 * they send.
 */
export const WOKEN_CLIENTS_MAX = 16_384;

/** Sockets that are open at the same time to reset the connections of a lost host's clients. */
export const WOKEN_CLIENTS_AT_ONCE_MAX = 64;

/**
 * Attempts to apply a change before `apply` rejects, unless the errors are known. Each attempt
 * after the first compares everything with the kernel.
 */
export const ATTEMPTS_MAX = 3;

/**
 * Time for one call of `ip`, `nft` or another program. Then it is killed, and the change counts as
 * failed.
 */
export const PROGRAM_TIMEOUT_MS = 60_000;

/** Failures in an error message. The log contains all. */
export const FAILURES_NAMED_MAX = 3;

/**
 * Simultaneous `conntrack` processes, one per removed address. Each reads all connections of the
 * host.
 */
export const CONNTRACK_AT_ONCE_MAX = 4;

/**
 * Connections of a host up to which one `conntrack` lists all TCP connections. With more, one
 * process for each state lists only those.
 */
export const CONNTRACK_LISTED_MAX = 10_000;

/** Time for which a long computation blocks the event loop, in milliseconds. */
export const SLICE_MS = 10;

/**
 * Networks of a member whose other members it reaches in an isolated network too. It reaches those
 * of further networks only there.
 */
export const PEER_NETWORKS_MAX = 8;

/** The highest number of a group of sibling services. */
export const SIBLING_GROUP_MAX = 2_147_483_648;
