/** Time for a new manager to catch up before its join is answered. After it the leader continues in the background. */
export const JOIN_PROMOTION_TIMEOUT_MS = 10_000;

/** Delay before a failed write of the managers' state versions is tried again. */
export const STATE_VERSION_RETRY_MS = 1_000;
