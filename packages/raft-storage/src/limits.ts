/**
 * Maximum size of an encoded batch, 64 MiB. A batch is one record and is read into memory as a
 * whole. A larger one is refused with `too-large`.
 */
export const BATCH_BYTES_MAX = 67_108_864;

/**
 * Maximum size of one group commit, 8 MiB (at least one batch). More would only make the first
 * callers wait longer. The rest goes into the next group.
 */
export const GROUP_BYTES_MAX = 8_388_608;

/**
 * Maximum number of queued calls, 65 536. Above it, `append` rejects with `too-large`. A caller
 * that awaits its appends never reaches it.
 */
export const QUEUE_LENGTH_MAX = 65_536;

/**
 * Maximum number of members in one list of a configuration, 4 096. More than any sensible group
 * has; protects against damaged files.
 */
export const MEMBERS_MAX = 4_096;

/**
 * Default size of a log segment, 16 MiB. Smaller segments free space sooner; larger ones are
 * created less often.
 */
export const SEGMENT_BYTES_DEFAULT = 16_777_216;

/** Minimum size of a segment: its header, its first record and a few entries. */
export const SEGMENT_BYTES_MIN = 4_096;

/** Maximum size of a segment, 1 GiB. At open, segments are read into memory as a whole. */
export const SEGMENT_BYTES_MAX = 1_073_741_824;

/** Maximum size of a chunk when reading a snapshot, 256 KiB. */
export const SNAPSHOT_CHUNK_BYTES = 262_144;

/**
 * Default for the maximum size of entries and snapshot in the memory store, 1 GiB. Above it, calls
 * are refused with `disk-full`.
 */
export const MEMORY_BYTES_MAX_DEFAULT = 1_073_741_824;

/**
 * Bytes of a snapshot between syncs, 8 MiB. Regular syncs keep log syncs from waiting behind one
 * flush of gigabytes.
 */
export const SNAPSHOT_SYNC_BYTES = 8_388_608;

/**
 * Maximum length of a staged snapshot's identity, 256. A longer one is refused with
 * `invalid-argument`.
 */
export const STAGE_IDENTITY_LENGTH_MAX = 256;

/**
 * Default for the number of snapshots, including the newest: 2. The second one allows an operator
 * to compare, or to go back after a bug in the state machine. Each further one costs the size of
 * the state.
 */
export const SNAPSHOTS_MAX_DEFAULT = 2;

/** Maximum value of `snapshotsMax`, 64. More is refused with `invalid-argument`. */
export const SNAPSHOTS_MAX_LIMIT = 64;

/**
 * Default for the maximum age of older snapshots, 7 days. Older ones are of little use for a
 * rollback.
 */
export const SNAPSHOT_AGE_MS_MAX_DEFAULT = 604_800_000;

/**
 * Number of background disk calls that are measured before synchronous calls are allowed, 16. The
 * fastest one counts, because others may have waited for our own event loop.
 */
export const BLOCKING_SAMPLES = 16;

/** Maximum disk latency for synchronous I/O, 1 ms: less than one iteration of a busy event loop. */
export const BLOCKING_MS_MAX = 1;

/**
 * A synchronous call that takes 8 ms switches this kind of call to the thread pool for some time.
 */
export const BLOCKING_STALL_MS = 8;

/**
 * Initial time that I/O stays on the thread pool after a stall, 1 s. Doubles with each further
 * stall.
 */
export const BLOCKING_PAUSE_MS = 1_000;

/**
 * Maximum time that I/O stays on the thread pool after a stall, 60 s. A disk with occasional stalls
 * thus blocks the event loop at most once per minute.
 */
export const BLOCKING_PAUSE_MS_MAX = 60_000;

/**
 * Default for the milliseconds without an append until the end of the log is marked as synced, 250.
 * Damage before a mark is recognised as damage. Without a mark, damage to the very last record
 * looks like an incomplete write.
 */
export const IDLE_MARK_MS_DEFAULT = 250;

/**
 * After a failed attempt to prepare the next segment, it is retried each time this share of a
 * segment is written: 1/8.
 */
export const PREPARE_RETRY_SHARE = 8;

/** Number of segments that are read ahead at open, 2. */
export const READ_AHEAD_SEGMENTS = 2;

/** Size of the buffer for the end of the log, 256 KiB. Large records enlarge it temporarily. */
export const TAIL_BYTES = 262_144;

/**
 * Maximum size of records that stay in memory because they need not be durable, 64 KiB. Above it,
 * they are written.
 */
export const UNWRITTEN_BYTES_MAX = 65_536;

/**
 * Maximum number of data keys of a store, 1 024. A further rotation is refused with `too-large`.
 * Unused keys are deleted at open.
 */
export const KEYS_MAX = 1_024;

/** Maximum length of a key's id in bytes, 256. */
export const KEY_ID_BYTES_MAX = 256;

/** Maximum size of a wrapped data key, 4 096 bytes: enough for the data that a key service adds. */
export const WRAPPED_KEY_BYTES_MAX = 4_096;

/**
 * Time after which a key provider call is reported as slow, 10 s. It is not cancelled, because it
 * may be waiting for a person.
 */
export const KEY_PROVIDER_SLOW_MS = 10_000;

/**
 * Size of an encrypted piece of a snapshot, 64 KiB: the maximum that is read before it is
 * authenticated.
 */
export const SNAPSHOT_PIECE_BYTES = 65_536;

/** Bytes of a file of keys for the command line. A larger one is refused. */
export const KEY_FILE_BYTES_MAX = 1_048_576;

/** Maximum size of a store's metadata, 1 MiB. More is refused with `too-large`. */
export const METADATA_BYTES_MAX = 1_048_576;
