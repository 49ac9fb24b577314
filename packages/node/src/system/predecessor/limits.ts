/** Longest time for which joining or leaving waits until the remains of an earlier node are removed. That then continues. */
export const PREDECESSOR_WAIT_MS = 15_000;

/** Delay before the next attempt to remove them, e.g. when the Docker Engine does not run. */
export const PREDECESSOR_RETRY_MS = 10_000;

/** Earlier nodes of a data directory whose remains are still to be removed. Older ones are forgotten. */
export const PREDECESSORS_MAX = 16;
