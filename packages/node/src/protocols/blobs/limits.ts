/** Bytes of a blob in one frame, and in one read from the disk. */
export const BLOB_CHUNK_BYTES: number = 256 * 1024;

/**
 * Consecutive rounds over all managers without progress, after which a fetch fails. A manager may
 * not know a new task yet.
 */
export const BLOB_ROUNDS_MAX = 3;

/** Requests of one worker that a manager serves at a time. */
export const BLOB_REQUESTS_PER_WORKER_MAX = 32;
