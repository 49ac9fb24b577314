/** The unit in which changes of a file are found and sent. The hashes of these blocks take 1 MB for each GB. */
export const COPY_BLOCK_BYTES: number = 8 * 1024;

/** Bytes that are read, hashed or compressed in one step. */
export const COPY_STEP_BYTES: number = 1024 * 1024;

/** The largest record that a node accepts from another. */
export const COPY_RECORD_BYTES_MAX: number = 8 * 1024 * 1024;

/** Files, folders and links in the volumes of one copy. While it runs, each takes about 600 bytes of memory on both nodes. */
export const COPY_ENTRIES_MAX = 500_000;

/** The heap of the thread that copies. */
export const COPY_HEAP_MB_MAX = 1_024;

/** A file that is larger than this, and consists of holes to 95 %, is not copied. Node cannot skip holes while it reads. */
export const COPY_SPARSE_BYTES_MAX = 16_000_000_000;

/** Files that are open at the same time. */
export const COPY_OPEN_FILES_MAX = 1_000;

/** The times of a file that has changed within this time may not show its next change. */
export const COPY_COARSE_TIME_MS = 2_000;

/** A pass that takes longer is repeated before the pause, because much may have changed meanwhile. */
export const COPY_SHORT_PASS_MS = 10_000;

/** Passes before the pause. */
export const COPY_PASSES_MAX = 3;

/** A sender that finds no changes sends a sign of life this often. */
export const COPY_SIGN_OF_LIFE_MS = 1_000;

/** A node checks the free space, and syncs a store, after this many bytes. So it never delays other writers for long. */
export const COPY_SYNC_BYTES: number = 32 * 1024 * 1024;

/** A standby copy leaves this much of a disk free, or a fifth of a smaller disk. A temporary file leaves a tenth of that. */
export const COPY_RESERVE_BYTES = 2_000_000_000;

/** The node of a volume forgets what a store has after this time without a copy. The next copy then sends everything. */
export const COPY_INDEX_KEPT_MS: number = 8 * 24 * 60 * 60 * 1000;

/** Brotli's quality for points in time. They stay on the disk, so they get more time than the changes between nodes. */
export const COPY_POINT_QUALITY = 4;

/** The search for a damaged block hashes at most this many bytes for each file. That takes about 20 seconds. */
export const COPY_REPAIR_BYTES_MAX = 10_000_000_000;

/** The latest points with a name that are not thinned out. */
export const POINT_NAMES_MAX = 100;

/** One copy makes the earlier points older by at most this, or by a quarter of the time that they are kept. */
export const POINT_STEP_MS_MIN = 3_600_000;

/** The average pace at which a node reads a store to check it: 86 GB a day. */
export const CHECK_BYTES_PER_SECOND = 1_000_000;

/** One check of a store begins no further file after this many bytes. */
export const CHECK_PART_BYTES = 60_000_000;

/** A smaller file counts as this large in a check, because it needs a read of its own. */
export const CHECK_FILE_BYTES_MIN = 32_768;
