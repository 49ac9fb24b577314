/** How long a grant, a release or an expiry waits at most for a starving transaction. */
export const LEASE_BACKOFF_MS_MAX = 1_000;
