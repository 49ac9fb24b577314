/** Bytes of a blob in one read from the disk, and in one frame on a fast link. */
export const BLOB_CHUNK_BYTES: number = 256 * 1024;

/** Bytes of a blob in one frame on a slow link. With its header, it fits into one TLS record. */
export const BLOB_FRAME_BYTES_MIN = 16_000;

/**
 * Layers that a worker downloads at a time, and that a manager copies from each other one. Further
 * layers wait. As many small blobs can pass them.
 */
export const BLOB_DOWNLOADS_AT_ONCE = 3;

/**
 * Consecutive rounds over all managers without progress, after which a fetch fails. A manager may
 * not know a new task yet.
 */
export const BLOB_ROUNDS_MAX = 3;

/** Interval of a manager's keepalives while it works for a request, or the request waits. */
export const BLOB_BUSY_INTERVAL_MS = 3_000;

/** Streams of layers that a node sends to workers at a time. More take turns. */
export const BLOB_READERS_AT_ONCE = 16;

/** Requests of one worker that a node serves at a time. */
export const BLOB_REQUESTS_PER_WORKER_MAX = 32;
