/** How long an artifact is retained once nothing references it and no client looks it up. */
export const ARTIFACT_KEEP_MS: number = 24 * 3_600_000;

/**
 * A client's lookup extends the retention only if this much of it has passed, so that most lookups
 * write nothing.
 */
export const ARTIFACT_RENEW_MS = 3_600_000;

/** The interval of the leader's scan for unused artifacts. */
export const COLLECT_INTERVAL_MS = 600_000;

/** Artifacts of a swarm. */
export const ARTIFACTS_MAX = 10_000;

/** Blobs of an artifact. An Engine accepts about 125 layers. */
export const ARTIFACT_BLOBS_MAX = 256;

/** Artifacts that the leader marks or deletes at the same time. */
export const COLLECT_WRITES_MAX = 16;
