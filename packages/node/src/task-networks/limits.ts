/**
 * MTU of networks on a node that listens on loopback, since loopback's own MTU is too large for
 * other interfaces.
 */
export const LOOPBACK_NETWORK_MTU = 1_450;

/**
 * Time between a task's removal from load balancing and its stop signal, so that connections on
 * their way still arrive.
 */
export const TRAFFIC_DRAIN_MS = 2_000;

/**
 * Further time for which the stop signal waits for requests of routes that are in progress. At most
 * the task's stop grace period.
 */
export const REQUESTS_DRAIN_MS_MAX = 10_000;

/**
 * How long a task waits for this node's pending network changes. After that, its status reports the
 * reason, and it retries.
 */
export const NETWORK_CHANGES_WAIT_MS = 20_000;

/** Ports of other services for which a process gets variables without naming them in its spec. */
export const SERVICE_ADDRESSES_MAX = 100;

/** Longest time for which a process of a stack waits for further services. */
export const STACK_WAIT_MS_MAX = 5_000;

/**
 * Ports for tasks without overlay networks, and for their connections to other services. Each takes
 * two of them. They are below the ports that Linux and macOS give to outgoing connections, and
 * below those that managers choose for services.
 */
export const LOCAL_PORT_MIN = 20_000;
export const LOCAL_PORT_MAX = 29_999;

/** The TCP port on which relays connect to each other. If it is taken, the node uses a free one. */
export const RELAY_PORT = 4789;

/**
 * Longest time for which new connections wait while a relay of another release is replaced. Then
 * they are let through.
 */
export const CONNECTIONS_PAUSE_MS_MAX = 5_000;

/**
 * Time for the disk and for the relay to report their numbers. After it, a scrape has no values for
 * them.
 */
export const METRICS_COLLECT_TIMEOUT_MS = 2_000;

/** Bytes of the kernel's routing table that a node reads for its description: about 500 routes. */
export const ROUTE_TABLE_BYTES_MAX = 65_536;

/**
 * Maximum tasks in a readiness notice that fits into a gossip message. Each node fetches a larger
 * notice from its sender.
 */
export const NOTICE_ENTRIES_ANNOUNCED_MAX = 102;

/**
 * Maximum tasks that stay in a readiness notice after the replicated state has caught up with them,
 * for nodes that reach no manager. The oldest is dropped.
 */
export const NOTICE_PAST_ENTRIES_MAX = 32;

/**
 * MTU of networks on a node behind NAT. Clouds give interfaces jumbo frames, but their gateways
 * carry 1,500 bytes.
 */
export const NAT_NETWORK_MTU_MAX = 1_450;

/** Maximum redirects that a route check follows. */
export const ROUTE_CHECK_REDIRECTS_MAX = 5;

/** The failing routes that a node reports to the managers. */
export const FAILING_ROUTES_MAX = 64;

/**
 * The characters that are read of an application's error page. Styles often come before the text.
 */
export const PAGE_CHARS_MAX = 131_072;

/** Maximum characters shown of an error page's text. */
export const PAGE_EXCERPT_CHARS_MAX = 300;
