/** Length of an id in a request. Ids have 25 characters. */
export const ID_LENGTH_MAX = 64;

/** Time for which sessions, explanations and rebalancing work without returning to the event loop. */
export const WORK_PER_TURN_MS = 6;

/** Joins, and new sessions, that a manager handles without delay in each second. With more, it handles them in groups. */
export const UNGATHERED_CALLS_PER_SECOND = 10;

/** Time for which a join or a new session then waits for others. */
export const GATHER_MS = 200;

/** Size of such a group. It is handled in one turn of the event loop, and a join takes about 1 ms of it. */
export const GATHERED_CALLS_MAX = 16;
