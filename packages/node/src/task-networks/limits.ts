/** MTU of networks on a node that listens on loopback, since loopback's own MTU is too large for other interfaces. */
export const LOOPBACK_NETWORK_MTU = 1_450;

/**
 * Time between a task's removal from load balancing and its stop signal, so that connections on their way still arrive.
 */
export const TRAFFIC_DRAIN_MS = 2_000;

/** Time for which a task waits for the changes of this node's networks. Then its status has the reason, and it tries again. */
export const NETWORK_CHANGES_WAIT_MS = 20_000;

/** Ports of other services for which a process gets variables without naming them in its spec. */
export const SERVICE_ADDRESSES_MAX = 100;

/** A process of a stack starts when no new service has appeared in the networks of its node for this time. */
export const STACK_QUIET_MS = 1_000;

/** Longest time for which a process of a stack waits for further services. */
export const STACK_WAIT_MS_MAX = 5_000;

/**
 * Ports for tasks without overlay networks, and for their connections to other services. Each takes two of them. They are
 * below the ports that Linux and macOS give to outgoing connections, and below those that managers choose for services.
 */
export const LOCAL_PORT_MIN = 20_000;
export const LOCAL_PORT_MAX = 29_999;

/** The TCP port on which relays connect to each other. If it is taken, the node uses a free one. */
export const RELAY_PORT = 4789;

/** How often a node without an IPv6 address checks whether it has got one. Published ports then answer there too. */
export const IPV6_ADDRESS_CHECK_MS = 5_000;

/** Time for the disk and for the relay to report their numbers. After it, a scrape has no values for them. */
export const METRICS_ANSWER_MS = 2_000;

/** Bytes of the machine's routing table that a node reads for its description: about 500 routes. */
export const ROUTE_TABLE_BYTES_MAX = 65_536;
