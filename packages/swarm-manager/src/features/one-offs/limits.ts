/**
 * The leader removes a one-off command that was not renewed for this time. A new leader starts the
 * time again.
 */
export const ONE_OFF_LEASE_MS = 45_000;

/** One-off commands in a swarm. Each one costs an entry of the log for each renewal. */
export const ONE_OFFS_MAX = 100;
