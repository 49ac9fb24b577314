/** How long a grant, a release or an expiry waits at most for a starving transaction. */
export const LEASE_BACKOFF_MS_MAX = 1_000;

/**
 * The longest time to live of a lease whose watch or listener keeps a process with a local log
 * running. A test may leave them behind without waiting for the expiry.
 */
export const OBSERVED_TTL_MS_MAX = 10_000;
