/** Unanswered calls on one connection. More are refused as `unavailable`. */
export const RPC_CALLS_IN_FLIGHT_MAX = 1_024;

/** Default timeout of a call to another manager. */
export const RPC_CALL_TIMEOUT_MS = 10_000;

/**
 * Bytes of one request or response. Larger ones are refused. The transport's frame limit is higher.
 */
export const RPC_MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

/** Bytes of data in one frame of a streaming call, such as `exec`, `cp` or the copy of a volume. */
export const STREAM_FRAME_BYTES = 64 * 1024;

/** The flow control window: unacknowledged data frames after which the sender waits. */
export const STREAM_FRAMES_IN_FLIGHT = 16;

/** Other messages of a streaming call that were not read yet. More close its connection. */
export const STREAM_MESSAGES_MAX = 256;

/**
 * Time for the caller to send the request of a streaming call, and to close the connection after
 * the response.
 */
export const STREAM_TIMEOUT_MS = 30_000;

/** Time to connect to another node, including the handshake. */
export const DIAL_TIMEOUT_MS = 3_000;

/**
 * Connections to earlier leaders that are kept, because calls may wait on them. If there are more,
 * the oldest is closed and its calls fail.
 */
export const PAST_LEADERS_MAX = 8;

/** Bytes of one frame from a peer that has not proved yet that it is a member. */
export const UNAUTHENTICATED_FRAME_BYTES_MAX = 32 * 1024;

/**
 * Connections that other nodes have opened to this one: the sessions of 20,000 agents, and some
 * others.
 */
export const INCOMING_CONNECTIONS_MAX = 24_000;

/** Time per node of the swarm over which workers move their sessions to TLS during the upgrade. */
export const SWITCH_SPREAD_MS_PER_NODE = 4;

/** Suspicions of gossip that a node remembers. The oldest is forgotten. */
export const SUSPICIONS_MAX = 1_000;

/** Time for which a manager uses the loads of all nodes before it asks them again. */
export const LOAD_CACHE_MS = 2_000;

/**
 * Cache time per node, used if the total exceeds `LOAD_CACHE_MS`. A manager thus queries at most
 * 250 nodes a second on average.
 */
export const LOAD_CACHE_MS_PER_NODE = 4;

/** Nodes that are asked for their load at the same moment. */
export const LOAD_QUERY_BATCH_SIZE = 32;

/** Time for the nodes to respond. Later ones are left out. */
export const LOAD_QUERY_TIMEOUT_MS = 500;

/** Other nodes whose addresses a node stores, to find the gossip again without managers. */
export const KNOWN_PEERS_MAX = 8;
