/**
 * The unit in which changes of a file are found and sent. The hashes of these blocks take 1 MB for
 * each GB.
 */
export const COPY_BLOCK_BYTES: number = 8 * 1024;

/** Bytes that are read, hashed or compressed in one step. */
export const COPY_STEP_BYTES: number = 1024 * 1024;

/** The largest record that a node accepts from another. */
export const COPY_RECORD_BYTES_MAX: number = 8 * 1024 * 1024;

/**
 * Files, folders and links in the volumes of one copy. In a full copy, each takes about 600 bytes
 * of memory on both nodes.
 */
export const COPY_ENTRIES_MAX = 600_000;

/** The heap of the thread that copies. */
export const COPY_HEAP_MB_MAX = 1_024;

/**
 * The maximum size of a sparse file that is over 95 % holes. A larger one fails the incremental
 * copy, because Node.js cannot skip holes while reading.
 */
export const COPY_SPARSE_BYTES_MAX = 16_000_000_000;

/** Passes before the pause. */
export const COPY_PASSES_MAX = 5;

/** Keepalive interval of a sender that finds no changes. */
export const COPY_KEEPALIVE_MS = 1_000;

/**
 * A standby copy leaves this much of a disk free, or a fifth of a smaller disk. A temporary file
 * leaves a tenth of that.
 */
export const COPY_RESERVE_BYTES = 2_000_000_000;

/**
 * The search for a damaged block hashes at most this many bytes for each file. That takes about 20
 * seconds.
 */
export const COPY_REPAIR_BYTES_MAX = 10_000_000_000;

/** How many of the newest named recovery points are exempt from pruning. */
export const POINT_NAMES_MAX = 100;

/**
 * One copy ages the recovery points by at most this much or a quarter of their retention period,
 * whichever is larger.
 */
export const POINT_STEP_MS_MIN = 3_600_000;

/** A smaller file counts as this large in a check, because it needs a read of its own. */
export const CHECK_FILE_BYTES_MIN = 32_768;
