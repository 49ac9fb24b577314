/** Artifacts of a swarm. */
export const ARTIFACTS_MAX = 10_000;

/** Blobs of an artifact. An Engine accepts about 125 layers. */
export const ARTIFACT_BLOBS_MAX = 256;

/** Artifacts that the leader marks or deletes at the same time. */
export const COLLECT_WRITES_MAX = 16;
