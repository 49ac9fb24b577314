/** Workers share blobs if the swarm is known to have this many. */
export const SHARING_WORKERS_MIN = 3;

/** Workers read smaller blobs from the managers: asking for a source would cost as much. */
export const SHARED_BLOB_BYTES_MIN: number = 256 * 1024;

/** Interval at which a reader reports its progress to the tracker. */
export const REPORT_INTERVAL_MS = 2_000;

/** Time for which a reader waits for the next frame of another worker. */
export const SOURCE_SILENCE_MS = 3_000;

/** Interval of the keepalives that a reader gets while it waits for a piece, or for its turn. */
export const SOURCE_KEEPALIVE_MS = 1_000;

/** Time for which a worker keeps a complete blob for others. */
export const SHARED_BLOB_KEEP_MS: number = 15 * 60_000;

/** Bytes of all blobs that a worker keeps for others. */
export const SHARED_BYTES_MAX = 10_000_000_000;
