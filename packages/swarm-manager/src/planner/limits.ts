/** Reasons in one plan; more are left out, e.g. when many tasks fail together. */
export const REASONS_PER_PLAN_MAX = 1_000;

/**
 * Longest time that a new task waits for the old one to stop, beyond the old task's grace period.
 * After it both may run, because the node cannot end the old one.
 */
export const STOP_WAIT_MS_MAX = 60_000;

/**
 * Recent failures of a service version on a node, from which on the scheduler avoids the node. As
 * in SwarmKit.
 */
export const FAULTY_NODE_FAILURES_MIN = 5;

/** Older failures no longer count. As in SwarmKit. */
export const FAULTY_NODE_WINDOW_MS = 300_000;

/** Service versions whose failures are remembered after their tasks were deleted. */
export const RECENT_FAILURES_MAX = 10_000;

/** Recently used addresses that are remembered. The oldest are dropped first. */
export const RECENT_ADDRESSES_MAX = 10_000;

/**
 * Changes in one plan. The rest follows directly in the next plan, so that thousands of new tasks
 * do not block the event loop.
 */
export const CHANGES_PER_PLAN_MAX = 1_000;

/**
 * Tasks that the updater reads in one plan when a service's update begins. The rest follows in the
 * next plans, so that large services do not block the event loop.
 */
export const UPDATE_TASKS_PER_PLAN_MAX = 1_000;

/**
 * Slots that one plan adds or removes, and tasks that one plan places or marks as pending. The rest
 * follows in the next plans, so that a large service does not block the event loop.
 */
export const NEW_TASKS_PER_PLAN_MAX = 400;

/**
 * Versions of services whose waiting tasks the scheduler tries to place in one plan. The rest
 * follows in the next plans.
 */
export const GROUPS_PER_PLAN_MAX = 100;

/**
 * Waiting tasks of global services, and stopped ones, that the scheduler checks in one plan. The
 * rest follows in the next.
 */
export const SINGLE_TASKS_PER_PLAN_MAX = 1_000;

/**
 * Replicas from which on the orchestrator keeps a table of a service's tasks. Of a smaller one, it
 * reads all to scale down.
 */
export const TRACKED_REPLICAS_MIN = 200;

/**
 * Tasks of one service that a new leader reads in one plan to count its replicas. The rest follows
 * in the next plans.
 */
export const COUNTED_TASKS_PER_PLAN_MAX = 1_000;

/** Characters of a task's error that are stored with the update that it stopped. */
export const UPDATE_ERROR_CHARS_MAX = 500;

/** A task that has run for this long ends the restart loop of its replica. */
export const RESTART_LOOP_OVER_MS = 300_000;

/** Members of a cluster in a stack. A larger group is deployed and placed as other services are. */
export const CLUSTER_MEMBERS_MAX = 32;
