/**
 * Time after which a node that announces another address than the stored one is tried at the stored address too.
 */
export const MOVED_DIAL_DELAY_MS = 250;

/** Unanswered calls on one connection. More are refused as `unavailable`. */
export const RPC_CALLS_IN_FLIGHT_MAX = 1_024;

/** Default timeout of a call to another manager. */
export const RPC_CALL_TIMEOUT_MS = 10_000;

/** Bytes of one request or response. Larger ones are refused. The transport's frame limit is higher. */
export const RPC_MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

/** Time to connect to another node, including the handshake. */
export const DIAL_TIMEOUT_MS = 3_000;

/**
 * Connections to earlier leaders that are kept, because calls may wait on them. If there are more, the oldest is closed
 * and its calls fail.
 */
export const PAST_LEADERS_MAX = 8;

/** Bytes of one frame from a peer that has not proved yet that it is a member. */
export const STRANGER_FRAME_BYTES_MAX = 32 * 1024;

/** Connections that other nodes have opened to this one: the sessions of 20,000 agents, and some others. */
export const INCOMING_CONNECTIONS_MAX = 24_000;

/** Time per node of the swarm over which workers move their sessions to TLS during the upgrade. */
export const SWITCH_SPREAD_MS_PER_NODE = 4;

/** Suspicions of gossip that a node remembers. The oldest is forgotten. */
export const SUSPICIONS_MAX = 1_000;

/** Time for which a manager uses the loads of all nodes before it asks them again. */
export const LOAD_CACHE_MS = 2_000;

/** The same per node, if that is longer: a manager asks at most 250 nodes a second on average. */
export const LOAD_CACHE_MS_PER_NODE = 4;

/** Nodes that are asked for their load at the same moment. */
export const LOAD_QUESTIONS_AT_ONCE = 32;

/** Time for the nodes to answer. Later ones are left out. */
export const LOAD_ANSWER_MS = 500;

/** Other nodes whose addresses a node stores, to find the gossip again without managers. */
export const KNOWN_PEERS_MAX = 8;

/** Time from a change of these addresses until they are written. */
export const KNOWN_PEERS_WRITE_MS = 1_000;

/** Time for a node without managers to join the gossip. Nodes that it does not know by then get no traffic. */
export const GOSSIP_JOINED_MS = 2_000;

/** Time for a restarted agent to find out which of its tasks still run. Until then, its last notice stays valid. */
export const TASKS_CHECKED_MS = 1_000;

/** Shortest time between two comparisons of a node's tasks with its notice. */
export const NOTICE_CHECK_MS = 50;

/**
 * Mean time between two changes of a node's notice, per node that has changed its own lately. So the whole swarm makes
 * about ten changes a second at most. Without managers, the end of a task does not wait.
 */
export const NOTICE_GAP_MS_PER_SENDER = 100;

/** Time for which a node counts as one that has changed its notice lately. */
export const NOTICE_SENDERS_WINDOW_MS = 60_000;

/** Tasks in a notice that fits into a gossip message. Each node fetches a larger one from its owner. */
export const NOTICE_ENTRIES_ANNOUNCED_MAX = 102;

/** Shortest time between such a larger notice and the next one. */
export const NOTICE_LARGE_GAP_MS = 2_000;

/** Tasks that stay in a notice when the state has caught up, for nodes that have no manager. The oldest is dropped. */
export const NOTICE_PAST_ENTRIES_MAX = 32;

/** Time without changes after which a notice drops all such tasks. */
export const NOTICE_PAST_ENTRIES_MS = 600_000;
