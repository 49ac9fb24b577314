import type { BackoffRange } from "@waggle/swarm-state/internal";

/** Complete off-site backups that a swarm can keep. As many partial ones may be kept too. */
export const OFFSITE_KEEP_MAX = 500;

/** Time for one off-site backup, including its check. */
export const OFFSITE_ATTEMPT_MS_MAX = 86_400_000;

/** Delays after failed off-site backups. They are long, because each attempt pauses containers. */
export const OFFSITE_BACKOFF: BackoffRange = { minMs: 60_000, maxMs: 3_600_000 };

/** Delays after failed deletions from the bucket. */
export const OFFSITE_CLEANUP_BACKOFF: BackoffRange = { minMs: 5_000, maxMs: 600_000 };

/** An off-site backup is late this long after it was due, plus twice the last duration. */
export const OFFSITE_GRACE_MS = 3_600_000;

/** Stored lines about what an off-site backup lacks. */
export const OFFSITE_OMISSIONS_MAX = 20;
