/** The time for one call, including its connection. It leaves time for more within a lease. */
export const LEASE_CALL_TIMEOUT_MS = 7_000;
