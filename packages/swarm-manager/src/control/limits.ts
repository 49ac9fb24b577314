/**
 * How long a forwarded call is retried while there is no leader. Longer than an election, short
 * enough for a user who waits.
 */
export const FORWARD_RETRY_FOR_MS = 5_000;

/** First and longest delay between two attempts of a forwarded call. */
export const FORWARD_RETRY_DELAY_MS_MIN = 25;
export const FORWARD_RETRY_DELAY_MS_MAX = 250;

/** Minimum CPU limit or reservation: 0.001 CPUs, as in Docker. Less is refused. */
export const NANO_CPUS_MIN = 1_000_000;

/** Minimum memory limit or reservation: 4 MiB, as in Docker. Less is refused. */
export const MEMORY_BYTES_MIN: number = 4 * 1024 * 1024;

/** Length of a service name: that of a DNS label. Longer names are refused. */
export const NAME_LENGTH_MAX = 63;

/** Replicas of one service, or completions of one job. Guards against typos; more are refused. */
export const REPLICAS_MAX = 100_000;

/**
 * Longest time between the stop signal and SIGKILL: one day, as on the nodes. Longer ones are
 * refused.
 */
export const STOP_GRACE_PERIOD_MS_MAX = 86_400_000;

/**
 * Longest duration in a request: a hundred years in milliseconds, so that timestamps stay exact.
 */
export const DURATION_MS_MAX: number = 100 * 365 * 86_400_000;

/**
 * Bytes of a service's spec as JSON. A service stores two specs, and replacing a task writes two or
 * three, so this keeps objects and transactions within the limits of the store. Larger specs are
 * refused.
 */
export const SERVICE_SPEC_BYTES_MAX = 400_000;

/** Length of the name of a secret or config, as in Docker. */
export const FILE_NAME_LENGTH_MAX = 64;

/** A secret must be smaller than this, as in Docker. */
export const SECRET_BYTES_END = 512_000;

/** A config must be smaller than this, as in Docker. */
export const CONFIG_BYTES_END = 1_024_000;

/** Prefix length of the largest IPv6 subnet of a network. */
export const IPV6_PREFIX_MIN = 48;

/** Smallest MTU of a network with IPv6. */
export const IPV6_MTU_MIN = 1_280;

/** Lowest VXLAN id of an overlay network, as in Docker. */
export const VXLAN_ID_MIN = 4_097;

/** Highest VXLAN id: 24 bits. */
export const VXLAN_ID_MAX = 16_777_215;

/** Allowed prefix lengths of a network's subnet: 16 million to 16 addresses. */
export const SUBNET_PREFIX_MIN = 8;
export const SUBNET_PREFIX_MAX = 28;

/** Allowed UDP ports for the overlay networks of a swarm, as in Docker. */
export const DATA_PATH_PORT_MIN = 1_024;
export const DATA_PATH_PORT_MAX = 49_151;

/** Allowed values of a network's option for the MTU. */
export const NETWORK_MTU_MIN = 576;
export const NETWORK_MTU_MAX = 65_485;

/** Tasks that one rebalance of a service moves. The rest needs another one. */
export const MOVES_PER_REBALANCE_MAX = 200;

/**
 * Moves in the preview of a rebalance; more are left out. With a thousand nodes, finding them takes
 * two seconds.
 */
export const PREVIEWED_MOVES_MAX = 2_000;

/** Services that a request for a rebalance can name. Without names it concerns all services. */
export const REBALANCED_SERVICES_MAX = 10_000;

/**
 * Addresses that the containers of `docker run` on one node have in the swarm's networks. More are
 * refused.
 */
export const ATTACHMENTS_PER_NODE_MAX = 500;

/** Aliases of a service, in all of its networks. More are refused. */
export const SERVICE_ALIASES_MAX = 1_000;

/** Aliases of a container that is not a task, in one network. More are refused. */
export const CONTAINER_ALIASES_MAX = 64;

/** Characters of all aliases of such a container in one network. More are refused. */
export const ALIASES_LENGTH_MAX = 1_024;

/**
 * Tasks that are read for a list before yielding to the event loop: a few milliseconds. Only one
 * longer list is read at a time.
 */
export const TASKS_PER_LIST_SLICE_MAX = 5_000;

/** As {@link TASKS_PER_LIST_SLICE_MAX}, for services, whose tasks are counted too. */
export const SERVICES_PER_LIST_SLICE_MAX = 2_000;

/** Characters of an image reference, with its tag and digest. Longer ones are refused. */
export const IMAGE_REFERENCE_LENGTH_MAX = 1_024;

/** Characters of the name in an image reference, as in Docker. Longer ones are refused. */
export const IMAGE_NAME_LENGTH_MAX = 255;

/** Characters of the name of a node's label. Longer ones are refused. */
export const NODE_LABEL_NAME_LENGTH_MAX = 1_024;
