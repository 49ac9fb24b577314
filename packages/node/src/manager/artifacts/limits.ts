/** Space that blobs leave free on a manager's disk, for the Raft log and its snapshots. */
export const STORE_RESERVE_BYTES = 1_000_000_000;

/**
 * Minimum size of a blob that other managers replicate right after its upload. For smaller blobs,
 * the request costs more than it saves.
 */
export const EARLY_COPY_BYTES_MIN: number = 1024 * 1024;

/**
 * Bytes of small blobs that a request for copies contains. Fetching each would take a connection of
 * its own. With the list of an image's blobs, they fit into `UNAUTHENTICATED_FRAME_BYTES_MAX`.
 */
export const INLINE_BYTES_MAX: number = 12 * 1024;

/**
 * Bytes of a packed upload that a manager keeps in memory, to pass it on. After a larger one, the
 * others copy the whole blob.
 */
export const DELTA_BYTES_MAX: number = 2 * 1024 * 1024;

/**
 * Blobs of one artifact that a manager fetches at the same time. A small change has three:
 * manifest, configuration and layer.
 */
export const BLOB_FETCHES_AT_ONCE = 3;

/** Chunks of earlier layers that a packed upload keeps in memory. */
export const BASE_CHUNKS_MAX = 8;

/** Bytes of a manifest, as in registries. */
export const MANIFEST_BYTES_MAX: number = 4 * 1024 * 1024;
