/** Workers share blobs if the swarm is known to have this many. */
export const SHARING_WORKERS_MIN = 3;

/** Workers read smaller blobs from the managers: asking for a source would cost as much. */
export const SHARED_BLOB_BYTES_MIN: number = 256 * 1024;

/** Interval at which a reader reports its progress to the tracker. */
export const REPORT_INTERVAL_MS = 2_000;

/** Time for which a reader waits for the next frame of another worker. */
export const SOURCE_SILENCE_MS = 3_000;

/** Time for which a worker keeps a complete blob for others. */
export const SHARED_BLOB_KEEP_MS: number = 15 * 60_000;

/** Readers that a worker serves at a time, of all blobs together. */
export const READERS_PER_WORKER_MAX = 16;

/** Bytes of all blobs that a worker keeps for others. */
export const SHARED_BYTES_MAX = 10_000_000_000;
