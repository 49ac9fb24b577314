/**
 * Maximum nodes from the swarm state that a manager uses as gossip seeds if it reaches no other
 * manager.
 */
export const GOSSIP_SEEDS_MAX = 16;

/** Bytes of a segment of the Raft log. A manager needs this much free space to start. */
export const LOG_SEGMENT_BYTES = 4 * 1024 * 1024;

/**
 * Bytes of new entries that trigger a snapshot. If the state is larger, the entries must reach the
 * size of the state.
 */
export const SNAPSHOT_INTERVAL_BYTES = 8 * 1024 * 1024;

/**
 * Minimum bytes of a task in a snapshot, used to estimate the state's size. A growing state
 * postpones the next snapshot, and a shrinking one advances it.
 */
export const TASK_BYTES_MIN = 500;

/**
 * Bytes of trailing entries that are retained after compaction, for managers that are slightly
 * behind.
 */
export const LOG_TRAILING_BYTES = 2 * 1024 * 1024;

/**
 * On a machine with less memory than this, `SNAPSHOT_INTERVAL_BYTES` and `LOG_TRAILING_BYTES`
 * shrink proportionally, because those entries are also held in memory.
 */
export const LOG_MEMORY_BYTES = 4_000_000_000;

/** Suspicions in the response to `GET /swarm/gossip`. */
export const SUSPICIONS_SHOWN_MAX = 200;

/** Length of one point in the plots of Raft's latencies. */
export const LATENCY_STEP_MS = 30_000;

/** Points of each of these plots: one hour. */
export const LATENCY_POINTS = 120;

/** Changes of leader that a manager remembers. The oldest is forgotten. */
export const LEADER_HISTORY_MAX = 20;
