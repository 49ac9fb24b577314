/** Length of an id in a request. Ids have 25 characters. */
export const ID_LENGTH_MAX = 64;

/** Time for which sessions, explanations and rebalancing work without returning to the event loop. */
export const WORK_PER_TURN_MS = 6;
