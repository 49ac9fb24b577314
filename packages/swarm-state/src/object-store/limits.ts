/**
 * Bytes of the objects in the events that are kept for watches that resume, and in the queue of
 * each watch: 32 MiB. A watch that needs more gets a `restored` event.
 */
export const HISTORY_BYTES_MAX = 33_554_432;

/** Default of the option `watchEventsMax`. */
export const HISTORY_EVENTS_DEFAULT = 10_000;

/** Default of the option `quotaBytes`: 2 GiB. */
export const QUOTA_BYTES_DEFAULT = 2_147_483_648;

/** How far concurrent writes on five members can exceed a quota: 128 MiB. */
export const QUOTA_OVERSHOOT_BYTES = 134_217_728;

/** Default of `timeoutMs`. It outlasts several elections. */
export const TIMEOUT_MS_DEFAULT = 10_000;

/** Greatest `timeoutMs`: one day. */
export const TIMEOUT_MS_MAX = 86_400_000;

/**
 * Hash slots used for conflict detection; see `conflicts.ts`. Part of the entry and snapshot
 * formats.
 */
export const SLOTS = 16_384;

/**
 * Maximum backoff per failed attempt, so the total grows until it is long enough for a slow member.
 */
export const STARVATION_BACKOFF_MS = 20;

/** Issues of a validator that an error names. Its `cause` has all. */
export const SHOWN_ISSUES_MAX = 5;

/**
 * Objects of all kinds. Beyond it a transaction that adds one rejects with `too-large`. A snapshot
 * may have a million more, which allows for transactions in flight.
 */
export const OBJECTS_MAX = 4_000_000;

/** Different warnings that a member reports for one kind. */
export const WARNINGS_MAX = 100;

/** Reruns of a transaction that make no progress with the results of asynchronous validation. */
export const RUNS_WITHOUT_PROGRESS_MAX = 2;

/** Migrated objects of a kind that members compare: those with the lowest ids. */
export const MIGRATION_SAMPLES = 64;

/** Published samples of a kind. They suffice for four releases side by side. */
export const MIGRATION_SAMPLES_KEPT = 256;

/** Default of `ttlMs`. It outlasts several elections. */
export const LEASE_TTL_MS_DEFAULT = 10_000;

/** Least `ttlMs`. Smaller values are usually seconds, given by mistake. */
export const LEASE_TTL_MS_MIN = 100;

/** Greatest `ttlMs`: seven days. */
export const LEASE_TTL_MS_MAX = 604_800_000;

/** Leases of a store, including those of locks and their waiters. Part of the entry format. */
export const LEASES_MAX = 100_000;

/** Objects of one lease, which are deleted in one step. Part of the entry format. */
export const LEASE_OBJECTS_MAX = 4_096;

/** Size of the object that a candidate brings to an election. */
export const CANDIDATE_BYTES_MAX = 4_096;

/** Least number of automatic renewals within one time to live. */
export const RENEWALS_PER_TTL = 3;

/** Leases that one entry renews, and leases and objects after which a tick expires no more. */
export const LEASE_BATCH_MAX = 1_000;

/** How often a member checks for due leases, and retries after a failure. */
export const LEASE_POLL_MS = 100;
