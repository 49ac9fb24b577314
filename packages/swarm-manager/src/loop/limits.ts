/**
 * Changes in one transaction; a larger plan needs several. Limits log entries, and the time that
 * one takes to apply.
 */
export const CHANGES_PER_TRANSACTION_MAX = 200;

/**
 * Transactions of one plan in flight; the next ones wait. They start in one event-loop iteration.
 */
export const TRANSACTIONS_IN_FLIGHT_MAX = 2;

/**
 * Time after which a run yields to the event loop, before it calls the next planner or writes a
 * plan.
 */
export const PLANNING_SLICE_MS = 4;

/**
 * Ids of changed objects that are remembered. With more, the planner reads the whole state instead.
 */
export const CHANGED_IDS_MAX = 10_000;

/** First delay after a planner failed. It doubles with each consecutive failure. */
export const FAILURE_BACKOFF_MS_MIN = 100;

/** Longest delay after consecutive failures. */
export const FAILURE_BACKOFF_MS_MAX = 10_000;

/**
 * Longest timer. Later times are reached in several steps, because JavaScript timers end at 2³¹ ms.
 */
export const TIMER_MS_MAX = 3_600_000;

/**
 * Objects with recorded reasons. The one without a new reason for the longest time is dropped
 * first.
 */
export const EXPLAINED_OBJECTS_MAX = 10_000;

/** Reasons per object; older ones are dropped. */
export const REASONS_PER_OBJECT_MAX = 8;

/**
 * Objects that a planner reads without returning to the event loop, when it has to read the whole
 * state or the tasks of many changed nodes: a few milliseconds.
 */
export const SCAN_BATCH_OBJECTS_MAX = 1_000;

/** Failing keys of one reconciler that `explain` and the metrics show. */
export const FAILING_WORK_MAX = 20;
