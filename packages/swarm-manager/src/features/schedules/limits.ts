/** Characters of a cron text, and of the name of a time zone. */
export const SCHEDULE_TEXT_MAX = 256;

/** How late a run may start, unless its schedule says otherwise. */
export const DEFAULT_DEADLINE_MS: number = 60 * 60_000;

/** The leader compares its system clock with the times of jobs at least this often. So it is also the shortest deadline. */
export const CLOCK_CHECK_MS = 10_000;

/** The longest time limit and deadline of a run. */
export const SCHEDULE_DURATION_MS_MAX: number = 365 * 24 * 60 * 60_000;

/** Restarts of a replica in one run, if its restart policy has no limit. Otherwise a failing run would never end. */
export const RUN_RESTARTS_MAX = 2;

/** Scheduled jobs that the leader writes at the same time. */
export const JOBS_IN_FLIGHT_MAX = 16;

/** The leader waits this long after it could not write a scheduled job. */
export const SCHEDULE_RETRY_MS = 1_000;

/** Tasks that are listed for one run. */
export const LISTED_RUN_TASKS_MAX = 100;
