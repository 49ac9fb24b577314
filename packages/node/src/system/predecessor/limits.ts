/**
 * Earlier nodes of a data directory whose remains are still to be removed. Older ones are
 * forgotten.
 */
export const PREDECESSORS_MAX = 16;
