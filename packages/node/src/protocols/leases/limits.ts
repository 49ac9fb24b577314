/** The time for one call, including its connection. It leaves time for more within a lease. */
export const LEASE_CALL_TIMEOUT_MS = 7_000;

/** A connection without calls is closed after this time. */
export const LEASE_CONNECTION_IDLE_MS = 30_000;

/** Renewals within this time share a timer of the kernel, because each one runs a program. */
export const LEASE_TIMER_REUSE_MS = 3_500;

/** How long a node that stops waits for the leader to learn of it. */
export const STOP_NOTICE_TIMEOUT_MS = 8_000;
