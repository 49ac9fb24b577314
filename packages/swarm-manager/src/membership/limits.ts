/**
 * Time for a new manager to catch up before its join is answered. After it the leader continues in
 * the background.
 */
export const JOIN_PROMOTION_TIMEOUT_MS = 10_000;

/** Interval in which the leader checks whether a demoted manager may leave. */
export const DEMOTION_CHECK_MS = 1_000;
