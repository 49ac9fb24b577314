/**
 * The largest term and index that a message may contain. Numbers stay exact for 2^52 more, so one
 * bad message cannot use up the numbers of a group. Beyond: the message is refused
 * (`invalid-message`).
 */
export const COUNTER_MAX: number = 2 ** 52;

/**
 * Bytes that an entry counts in addition to its data, for its cost in memory and on the wire.
 * Bounds the number of empty entries too.
 */
export const ENTRY_OVERHEAD_BYTES = 24;

/**
 * The largest election priority: a signed 32-bit number, as in a configuration file. Beyond:
 * CodecError `out-of-range` when decoding, `invalid-message` in the core.
 */
export const PRIORITY_MAX: number = 2 ** 31 - 1;

/**
 * Linearizable reads that wait on a leader. Beyond: `read-limit` for the leader's own reads; reads
 * of peers are dropped.
 */
export const READS_WAITING_MAX = 65_536;

/**
 * Members of one group, learners included. Limited because the quorum is recomputed for every
 * acknowledgement. Beyond: `unsupported-change`.
 */
export const MEMBERS_MAX = 128;

/** Changes in one membership change. Beyond: `unsupported-change`. */
export const CHANGES_MAX = 256;
