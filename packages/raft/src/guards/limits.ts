/**
 * Time after which an unfinished call into the application is logged as an error, 30 s. The call
 * continues.
 */
export const CALL_OVERDUE_MS = 30_000;

/** Interval at which the watchdog checks for overdue calls, 1 s. */
export const WATCHDOG_PERIOD_MS = 1_000;

/**
 * Snapshot chunks to process before yielding to the event loop, so that an endless snapshot cannot
 * freeze the process.
 */
export const SNAPSHOT_CHUNKS_PER_SLICE = 1_024;
