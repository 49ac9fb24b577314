/** Interval at which all HTTP deadlines are checked. They count these checks, so that a request needs no timer. */
export const TICK_MS = 1_000;
