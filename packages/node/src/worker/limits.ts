/**
 * A disk keeps its condition for this many checks without measurements. The Engine unmounts some
 * volumes between two tasks.
 */
export const SPACE_CHECKS_MISSED_MAX = 3;

/**
 * The largest disk size that counts for the low-space warning. Larger disks warn at the same free
 * space.
 */
export const SPACE_COUNTED_BYTES_MAX = 1e12;

/** Characters of a mount point in a condition. */
export const SPACE_NAME_LENGTH_MAX = 200;
