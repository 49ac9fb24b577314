/** Bytes of a blob in one frame, and in one read from the disk. */
export const BLOB_CHUNK_BYTES: number = 256 * 1024;

/** Time for which a node waits for the next frame, before it asks another manager. */
export const BLOB_SILENCE_MS = 10_000;

/** Time for which a manager waits for a node that does not read. The node can continue later. */
export const BLOB_READER_IDLE_MS = 120_000;

/**
 * Consecutive rounds over all managers without progress, after which a fetch fails. A manager may
 * not know a new task yet.
 */
export const BLOB_ROUNDS_MAX = 3;

/** Requests of one worker that a manager serves at a time. */
export const BLOB_REQUESTS_PER_WORKER_MAX = 32;
