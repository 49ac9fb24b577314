/**
 * Bytes of one encoded transaction: 1.5 MiB, so that one log entry does not delay heartbeats.
 * Beyond it `update` rejects with `too-large`, and nothing is proposed.
 */
export const TRANSACTION_BYTES_MAX = 1_572_864;

/**
 * Changed objects in one transaction. Applying an entry blocks the event loop for a few
 * milliseconds at most. Beyond it `update` rejects with `too-large`.
 */
export const TRANSACTION_CHANGES_MAX = 4_096;

/**
 * Bytes of one encoded object: 1.4 MiB. The largest config fits into an object, and the largest
 * object into a transaction. Beyond it `update` rejects with `too-large`.
 */
export const OBJECT_BYTES_MAX = 1_468_006;

/**
 * Transactions in flight: proposed and not yet applied. A healthy swarm has a tenth of this; more
 * means that the log is stuck. Beyond it `update` rejects with `busy`.
 */
export const TRANSACTIONS_IN_FLIGHT_MAX = 10_000;

/**
 * Bytes of one chunk of a snapshot: 64 KiB, which can be written and sent between two heartbeats.
 */
export const SNAPSHOT_CHUNK_BYTES_MAX = 65_536;

/** Objects in a snapshot. Beyond it `restore` rejects the snapshot as damaged. */
export const SNAPSHOT_OBJECTS_MAX = 5_000_000;

/** UTF-16 code units of a name, address, path or other short string. */
export const SHORT_TEXT_MAX = 1_024;
