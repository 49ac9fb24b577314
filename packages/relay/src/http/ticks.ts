/**
 * Interval at which all HTTP deadlines are checked. Deadlines are counted in these ticks, so that a
 * request needs no timer.
 */
export const TICK_MS = 1_000;
