import type { BackoffRange } from "@waggle/swarm-state/internal";

/** Complete off-site backups that a swarm can keep. As many partial ones may be kept too. */
export const OFFSITE_KEEP_MAX = 500;

/** Time for the test of a bucket. */
export const OFFSITE_PROBE_MS = 20_000;

/** Time for one off-site backup, including its check. */
export const OFFSITE_ATTEMPT_MS_MAX = 86_400_000;

/** Delays after failed off-site backups. They are long, because each attempt pauses containers. */
export const OFFSITE_BACKOFF: BackoffRange = { minMs: 60_000, maxMs: 3_600_000 };

/** Delays after failed deletions from the bucket. */
export const OFFSITE_CLEANUP_BACKOFF: BackoffRange = { minMs: 5_000, maxMs: 600_000 };

/** An off-site backup is late this long after it was due, plus twice the last duration. */
export const OFFSITE_GRACE_MS = 3_600_000;

/** A new leader starts no scheduled backup for this time, in which the nodes connect to it. */
export const OFFSITE_SETTLE_MS = 30_000;

/** The interval at which the leader compares the backup schedule with its clock, which may jump. */
export const OFFSITE_CLOCK_CHECK_MS = 60_000;

/** The shortest interval between two writes of a backup's progress to the state. */
export const OFFSITE_PROGRESS_MS = 5_000;

/** Stored lines about what an off-site backup lacks. */
export const OFFSITE_OMISSIONS_MAX = 20;
