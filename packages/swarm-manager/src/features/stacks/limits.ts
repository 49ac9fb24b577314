/**
 * Services of one stack, including the jobs before them. More are refused: their revision is
 * written in one event-loop iteration.
 */
export const STACK_SERVICES_MAX = 600;

/** Networks, secrets, configs and new paths of one stack, each. More are refused. */
export const STACK_OBJECTS_MAX = 600;

/** Characters of the name and of the author in a request. More are refused. */
export const STACK_TEXT_MAX = 256;

/** Deployments that a stack keeps, with their revisions. The last good one is kept in addition. */
export const DEPLOYMENTS_KEPT = 10;

/**
 * A service has failed if its new tasks still fail this long after the first one: with the default
 * delay, that is the third failure.
 */
export const FAILING_MS_MAX = 10_000;

/**
 * The failure grace period of a service that may be waiting: in its first start, or for a database
 * with new tasks.
 */
export const FAILING_DEPENDENT_MS_MAX = 60_000;

/** An update has failed if a new task is unhealthy for this long before its first passed check. */
export const UNHEALTHY_UPDATE_MS_MAX = 30_000;

/** A deployment has failed if a route that worked before has a server error for this long. */
export const SERVER_ERROR_MS_MAX = 60_000;

/** The same for status 502, 503 and 504, which applications also send while they start. */
export const UNAVAILABLE_MS_MAX = 90_000;

/** Routes and ports of one service that a deployment watches for server errors. */
export const WATCHED_ROUTES_MAX = 6;

/**
 * A service has failed if a new task fits on no node for this long, and no node that could run it
 * is unavailable.
 */
export const UNPLACED_MS_MAX = 20_000;

/** Tasks that are removed in the same transaction as their cancelled jobs. */
export const JOB_TASKS_CANCELLED_MAX = 20;

/**
 * How long the failed task of a deployment is kept. Also for a stack that failed before it created
 * anything.
 */
export const FAILED_TASK_KEPT_MS = 900_000;

/**
 * Age at which an unused secret or config of a stack is deleted. A younger one may belong to a
 * request in progress.
 */
export const UNUSED_FILE_AGE_MS = 60_000;

/** Objects that one transaction of a deployment writes or deletes. */
export const STEPS_PER_TRANSACTION_MAX = 20;

/** Characters of specs in such a transaction, unless it has only one. */
export const STEP_CHARACTERS_MAX = 100_000;

/** Time for the leader to accept a deployment. It may first ask nodes where the data is. */
export const DEPLOY_REQUEST_TIMEOUT_MS = 20_000;

/**
 * How long a request waits for the removal of a stack whose services stop one after the other. The
 * removal continues after that.
 */
export const REMOVAL_WAIT_MS = 600_000;

/**
 * A deployment waits this long for its recovery point while the standby has a problem. That is
 * enough for two attempts.
 */
export const POINT_PROBLEM_MS_MAX = 45_000;

/**
 * A deployment that runs no job, and changes no image of a service with data, waits this long for
 * its recovery point.
 */
export const OPTIONAL_POINT_MS_MAX = 45_000;

/** Such a deployment continues without a point when a problem of a standby has lasted this long. */
export const OPTIONAL_POINT_PROBLEM_MS_MAX = 15_000;

/**
 * Variables, secrets and configs in each list of a partial rollback's message. Further ones are
 * counted.
 */
export const NAMED_VALUES_MAX = 20;

/** The most services whose last image one volume records. */
export const LAST_IMAGES_MAX = 8;
