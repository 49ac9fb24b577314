/**
 * Longest time that a join or leave waits for the removal of an earlier node's leftovers. The
 * removal then continues in the background.
 */
export const PREDECESSOR_WAIT_MS = 15_000;

/**
 * Earlier nodes of a data directory whose remains are still to be removed. Older ones are
 * forgotten.
 */
export const PREDECESSORS_MAX = 16;
