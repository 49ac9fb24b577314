/**
 * Nesting depth of a stored object. Today's deepest has six levels; the rest is for later releases.
 */
export const PLAIN_DEPTH_MAX = 32;

/** Objects and arrays within one stored object. */
export const PLAIN_VALUES_MAX = 50_000;
