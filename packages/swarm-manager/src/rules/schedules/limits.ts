/** Characters of a cron text, and of the name of a time zone. */
export const SCHEDULE_TEXT_MAX = 256;

/** How late a run may start, unless its schedule says otherwise. */
export const DEFAULT_DEADLINE_MS: number = 60 * 60_000;

/**
 * The leader compares its system clock with the times of jobs at least this often. So it is also
 * the shortest deadline.
 */
export const CLOCK_CHECK_MS = 10_000;

/** The longest time limit and deadline of a run. */
export const SCHEDULE_DURATION_MS_MAX: number = 365 * 24 * 60 * 60_000;

/**
 * Restarts of a replica in one run, if its restart policy has no limit. Otherwise a failing run
 * would never end.
 */
export const RUN_RESTARTS_MAX = 2;
