/** Unanswered calls on one connection. More are refused as `unavailable`. */
export const RPC_CALLS_IN_FLIGHT_MAX = 1_024;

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

/** Time to connect to another node, including the handshake. */
export const DIAL_TIMEOUT_MS = 3_000;

/**
 * Time for which an agent of a large swarm waits for its handshake at a busy manager, and the
 * additional time per node. Then it is told when to return. An agent gives up after 5 s, and 5 ms
 * per node, so each handshake that begins has time to end.
 */
export const SESSION_QUEUE_MS = 2_000;
export const SESSION_QUEUE_MS_PER_NODE = 4;

/**
 * Connections for `exec`, `cp` and `port-forward`, or for logs, that a manager opens to one node at
 * the same time. Others wait for their turn.
 */
export const CONCURRENT_DIALS_MAX = 8;

/** Time after which such a connection no longer gets its turn. */
export const DIAL_WAIT_MS = 45_000;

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

/** Suspicions of gossip that a node remembers. The oldest is forgotten. */
export const SUSPICIONS_MAX = 1_000;

/** Nodes that are asked for their load at the same moment. */
export const LOAD_QUERY_BATCH_SIZE = 32;

/** Other nodes whose addresses a node stores, to find the gossip again without managers. */
export const KNOWN_PEERS_MAX = 8;
