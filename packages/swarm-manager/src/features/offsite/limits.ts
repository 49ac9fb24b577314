import type { BackoffRange } from "@waggle/swarm-state/internal";

/** Complete off-site backups that a swarm can keep. As many partial ones may be kept too. */
export const OFFSITE_KEEP_MAX = 500;

/** An off-site backup fails if it makes no progress for this time. */
export const OFFSITE_STALL_MS = 86_400_000;

/** Data has shrunk sharply if it has lost more than half of its size, and at least this much. */
export const OFFSITE_SHRINK_BYTES_MIN = 100_000;

/** Volumes that the records of off-site backups list, besides the last copy of each volume. */
export const OFFSITE_LISTED_VOLUMES_MAX = 2_000;

/** Recorded off-site backups that could not be read back. Older ones stay in the bucket. */
export const OFFSITE_UNCHECKED_MAX = 30;

/** Delays after failed off-site backups. They are long, because each attempt pauses containers. */
export const OFFSITE_BACKOFF: BackoffRange = { minMs: 60_000, maxMs: 3_600_000 };

/** Delays after failed deletions from the bucket. */
export const OFFSITE_CLEANUP_BACKOFF: BackoffRange = { minMs: 5_000, maxMs: 600_000 };

/** An off-site backup is late this long after it was due, plus twice the last duration. */
export const OFFSITE_GRACE_MS = 3_600_000;

/** Stored lines about what an off-site backup lacks. */
export const OFFSITE_OMISSIONS_MAX = 20;
