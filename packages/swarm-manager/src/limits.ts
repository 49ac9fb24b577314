/** Length of an id in a request. Ids have 25 characters. */
export const ID_LENGTH_MAX = 64;

/**
 * Time for which sessions, explanations and rebalancing work without returning to the event loop.
 */
export const TIME_SLICE_MS = 6;

/**
 * Joins, and new sessions, that a manager handles without delay in each second. With more, it
 * handles them in batches.
 */
export const UNBATCHED_CALLS_PER_SECOND = 10;

/** How long a join or a new session waits for its batch to fill. */
export const CALL_BATCH_WAIT_MS = 200;

/**
 * The maximum size of such a batch. It is handled in one event-loop iteration, at about 1 ms per
 * join.
 */
export const BATCHED_CALLS_MAX = 16;
