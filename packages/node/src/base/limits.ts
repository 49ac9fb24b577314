/** Bytes of the identity file, enough for a thousand managers. A larger file counts as damaged. */
export const IDENTITY_FILE_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Earlier Raft ids that a manager remembers, one per recovery from a lost quorum; the oldest is
 * forgotten.
 */
export const FORMER_RAFT_IDS_MAX = 100;

/** Longest path of a Unix socket on Linux. With a longer one, the node does not start. */
export const SOCKET_PATH_BYTES_MAX = 107;

/** Interval of the timer that the periodic checks of a node share. */
export const TICK_MS = 5_000;

/**
 * The tick interval of a large swarm, and the node count above which it applies. There, wake-ups
 * cost more in total, and each node matters less.
 */
export const LARGE_SWARM_TICK_MS = 10_000;
export const LARGE_SWARM_NODES = 32;

/**
 * Memory size of a machine or control group up to which the node always keeps its heap compact, and
 * compiles less code.
 */
export const SMALL_MACHINE_BYTES = 1_610_612_736;

/** The heap is relaxed once the node has used this much CPU time above this share of a core. */
export const HEAP_BUSY_MS = 1_000;
export const HEAP_BUSY_CPU_SHARE = 0.1;

/**
 * Size from which the heap is always relaxed on a larger machine, because its full collections take
 * long.
 */
export const HEAP_LARGE_BYTES = 100_000_000;

/**
 * Size from which the young generation grows no further. At the 128 MiB of Node 24, its collection
 * takes over 50 ms.
 */
export const HEAP_YOUNG_BYTES_MAX = 12_000_000;

/**
 * The node's `oom_score_adj`. With -1000, the kernel could not even end a node that has taken all
 * memory.
 */
export const OOM_SCORE_OF_NODE = -900;

/**
 * Least distance between the OOM scores of the node and its tasks. 500 counts as half of the
 * memory.
 */
export const OOM_SCORE_GAP = 500;
