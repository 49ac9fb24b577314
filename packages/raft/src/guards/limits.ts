/** Time until a call of the application that has not ended is logged as an error, 30 s. The call continues. */
export const CALL_OVERDUE_MS = 30_000;

/** Time between two looks at such a call, 1 s. */
export const WATCHDOG_PERIOD_MS = 1_000;

/** Chunks of a snapshot after which timers get a turn, so that an endless snapshot cannot freeze the process. */
export const SNAPSHOT_CHUNKS_PER_TURN = 1_024;
