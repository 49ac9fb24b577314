/** Bytes of a blob in one frame, and in one read from the disk. */
export const BLOB_CHUNK_BYTES: number = 256 * 1024;

/**
 * Consecutive rounds over all managers without progress, after which a fetch fails. A manager may
 * not know a new task yet.
 */
export const BLOB_ROUNDS_MAX = 3;

/** Interval of a manager's keepalives while it works for a request, or the request waits. */
export const BLOB_BUSY_INTERVAL_MS = 3_000;

/** Streams of layers that a manager sends to workers at a time. More take turns. */
export const BLOB_READERS_AT_ONCE = 16;

/** Requests of one worker that a manager serves at a time. */
export const BLOB_REQUESTS_PER_WORKER_MAX = 32;
