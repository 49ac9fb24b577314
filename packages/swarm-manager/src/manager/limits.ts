/** Time between two checks that a manager follows the log. */
export const LOG_CHECK_INTERVAL_MS = 1_000;

/**
 * Checks in a row without success, after which a manager sends its agents to the others. An
 * election takes less time.
 */
export const LOG_CHECK_MISSES_MAX = 5;

/** Time between two heartbeats to each agent. A multiple of {@link LOG_CHECK_INTERVAL_MS}. */
export const HEARTBEAT_INTERVAL_MS = 5_000;
