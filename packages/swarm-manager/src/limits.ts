/** Length of an id in a request. Ids have 25 characters. */
export const ID_LENGTH_MAX = 64;

/** Time for which sessions, explanations and rebalancing work without returning to the event loop. */
export const WORK_PER_TURN_MS = 6;

/** Joins, and new sessions, that a manager handles without delay in each second. With more, it handles them in batches. */
export const UNGATHERED_CALLS_PER_SECOND = 10;

/** How long a join or a new session waits for its batch to fill. */
export const GATHER_MS = 200;

/** The maximum size of such a batch. It is handled in one event-loop iteration, at about 1 ms per join. */
export const GATHERED_CALLS_MAX = 16;
