/**
 * Sessions remembered per node: the current one, and replaced ones whose end is not reported yet.
 * The oldest is dropped first.
 */
export const SESSIONS_PER_NODE_MAX = 8;

/** Nodes marked down in one transaction. The others follow in the next one. */
export const NODES_PER_TRANSACTION_MAX = 100;

/**
 * Nodes that are checked without returning to the event loop, e.g. by a new leader: a few
 * milliseconds.
 */
export const NODES_PER_SLICE_MAX = 250;

/** Silence after which a node is down. It leaves time to start the replacements within 15 s. */
export const SESSION_SILENCE_MS = 13_500;

/** The maximum factor by which CPU starvation extends `SESSION_SILENCE_MS`. */
export const SILENCE_SLOWDOWN_MAX = 4;

/** Silence after which the leader probes a node itself. */
export const PROBE_AFTER_SILENCE_MS = 11_000;

/** A node may have been silent for this time before it fails. */
export const HEARTBEAT_GAP_MS = 5_000;

/** Time without a report after which a manager is silent. It sends one every 2 s. */
export const MANAGER_SILENCE_MS = 4_000;

/**
 * A manager that neither reports nor responds in Raft for this many consecutive checks is
 * considered cut off. Its sessions count as lost.
 */
export const MANAGER_MISSES_MAX = 3;

/**
 * For this time after its last periodic report, a manager that responds in Raft counts as
 * reporting.
 */
export const REPORT_DELAY_MS_MAX = 30_000;

/** Time without a session after which a node gets no new tasks. */
export const NO_SESSION_MS = 10_000;

/** The swarm is recovering if this many nodes may be alive, but have no working session. */
export const AWAITED_NODES_MIN = 11;

/** It is also recovering if this many have answered late within `RECOVERY_WINDOW_MS`. */
export const SLOW_NODES_MIN = 2;

/** A recovery ends when no node has returned or answered late for this time. */
export const RECOVERY_WINDOW_MS = 60_000;

/** A recovery postpones the verdict on a node by at most this time, even if it seems to run. */
export const RECOVERY_DELAY_MS_MAX = 600_000;

/**
 * A stall or a silence of gossip up to this length is short. A busy leader has one after the other,
 * so they postpone nothing for ever.
 */
export const SHORT_STALL_MS_MAX = 10_000;

/** Short stalls and silences postpone the verdict on a node by at most this time. */
export const SHORT_STALLS_DELAY_MS_MAX = 60_000;

/**
 * If at least two nodes and more than this share of all fail simultaneously, their tasks are held
 * instead of replaced.
 */
export const FAILED_SHARE_MAX: number = 1 / 3;

/** The share of the nodes whose tasks are replaced within a minute without a wait. */
export const REPLACED_SHARE_MAX = 0.1;

/** The number of nodes whose tasks are replaced without a wait in a small swarm. */
export const REPLACED_NODES_MIN = 5;

/**
 * The shortest time for which tasks are held, and the time for which a recovery spares a node
 * without a sign of life.
 */
export const HOLD_MS = 30_000;

/** The longest hold. The hold restarts whenever a held node returns, up to this total. */
export const HOLD_MS_MAX = 120_000;

/**
 * Up to this share of held nodes is no mass failure. They do not wait for other nodes that return,
 * or for short stalls.
 */
export const FEW_HELD_SHARE_MAX = 0.05;

/** The shortest value of the settings `nodeDownMs` and `nodeRestartMs` of a swarm. */
export const NODE_WAIT_MS_MIN = 1_000;

/** The longest value of `nodeDownMs` and `nodeRestartMs`. */
export const NODE_WAIT_MS_MAX = 3_600_000;
