/** Scheduled jobs that the leader writes at the same time. */
export const JOBS_IN_FLIGHT_MAX = 16;

/** Tasks that are listed for one run. */
export const LISTED_RUN_TASKS_MAX = 100;
