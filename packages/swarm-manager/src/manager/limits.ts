/**
 * Time for the managers to report their state versions, before an error names those that need an
 * update.
 */
export const STATE_VERSION_TIMEOUT_MS = 1_000;

/** How long to wait for other managers to confirm that they have a quorum. */
export const QUORUM_CHECK_TIMEOUT_MS = 5_000;

/** Time between two checks that a manager follows the log. */
export const LOG_CHECK_INTERVAL_MS = 1_000;

/**
 * Checks in a row without success, after which a manager sends its agents to the others. An
 * election takes less time.
 */
export const LOG_CHECK_MISSES_MAX = 5;

/** Time between two heartbeats to each agent. A multiple of {@link LOG_CHECK_INTERVAL_MS}. */
export const HEARTBEAT_INTERVAL_MS = 5_000;

/**
 * Time for which `explain` waits for the errors of the leader's background work. It then responds
 * without them.
 */
export const FAILING_WORK_TIMEOUT_MS = 2_000;
