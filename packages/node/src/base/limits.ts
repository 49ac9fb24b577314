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
 * Size from which the heap is always relaxed on a larger machine, because its full collections take
 * long.
 */
export const HEAP_LARGE_BYTES = 100_000_000;

/**
 * Size from which the young generation grows no further. At the 128 MiB of Node 24, its collection
 * takes over 50 ms.
 */
export const HEAP_YOUNG_BYTES_MAX = 12_000_000;
