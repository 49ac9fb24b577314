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

/** The low-space warning clears when free space reaches this multiple of the warning threshold. */
export const SPACE_LOW_UNTIL = 1.25;

/**
 * A disk counts as full below this multiple of the warning threshold. Large writes fail before the
 * last byte is used.
 */
export const SPACE_FULL_BELOW = 0.05;

/** A disk stops counting as full at this multiple of the warning threshold. */
export const SPACE_FULL_UNTIL = 0.25;

/** Characters of a mount point in a condition. */
export const SPACE_NAME_LENGTH_MAX = 200;
