/**
 * Sessions on one manager, including connections that have not sent `hello` yet. More connections
 * are closed immediately.
 */
export const SESSIONS_MAX = 20_000;

/**
 * Time from the start of a connection to an accepted session. After it the connection is closed.
 */
export const HELLO_TIMEOUT_MS = 10_000;

/**
 * Maximum session steps per event-loop iteration. Each sends at most one frame. A time limit is not
 * enough, because frames are encrypted and written only at the end of the iteration.
 */
export const SESSION_STEPS_PER_TURN_MAX = 100;

/**
 * Tasks in one message with changes, so that it stays far below its size limit. The others follow
 * in the next message.
 */
export const ASSIGNMENTS_PER_MESSAGE_MAX = 200;

/** Tasks in one frame of a complete set; larger sets are split. A typical task has 1 to 2 kB. */
export const TASKS_PER_FRAME_MAX = 1_000;

/**
 * Network members and services in one message. An agent processes this many in a few milliseconds.
 * The others follow in the next message.
 */
export const DEPENDENCIES_PER_MESSAGE_MAX = 1_000;

/**
 * Characters of secrets and configs in one message, so that it stays below its size limit. A larger
 * file is sent alone.
 */
export const FILE_CHARACTERS_PER_MESSAGE_MAX = 1_000_000;

/**
 * Changes kept per network for sessions that have not read them yet. A session that is further
 * behind gets a complete set.
 */
export const NETWORK_CHANGES_KEPT_MAX = 20_000;

/**
 * A small network keeps fewer changes: this many, and some more for each item that it had at its
 * largest.
 */
export const NETWORK_CHANGES_KEPT_MIN = 2_500;
export const NETWORK_CHANGES_PER_ITEM = 20;

/**
 * Combinations of networks whose contents are cached as messages until something changes. A network
 * with 5,000 members takes 2 MB.
 */
export const NETWORK_CONTENTS_KEPT_MAX = 8;

/**
 * Minimum time between two batches of statuses to the leader, for all sessions together. After a
 * longer pause the next one is sent immediately.
 */
export const STATUS_BATCH_DELAY_MS = 20;

/**
 * After a batch, the next one waits this long for each of its statuses, up to the maximum. Each
 * batch needs a disk sync on all managers, so many reports need fewer and larger ones. A final task
 * state never waits longer than the minimum.
 */
export const STATUS_BATCH_DELAY_MS_PER_ITEM = 5;
export const STATUS_BATCH_DELAY_MS_MAX = 250;

/**
 * After a batch with this many reports, acknowledgements wait for the next message to their agent,
 * such as a heartbeat. That saves a packet for each report.
 */
export const BUSY_BATCH_REPORTS_MIN = 20;

/** Longest wait of an acknowledgement. An agent closes its session after 30 s without one. */
export const ACKNOWLEDGEMENT_DELAY_MS_MAX = 5_000;

/**
 * Reports whose acknowledgement may wait. An agent stops reporting when four are unacknowledged.
 */
export const DELAYED_ACKNOWLEDGEMENTS_MAX = 2;

/**
 * Statuses in one batch to the leader. A full batch is sent immediately. The leader refuses larger
 * ones.
 */
export const STATUS_BATCH_ITEMS_MAX = 1_000;

/**
 * Statuses that wait on one manager. Beyond it the manager stops reading from sessions with new
 * statuses (back-pressure).
 */
export const STATUS_ITEMS_PENDING_MAX = 20_000;

/**
 * Statuses that the leader writes in one transaction, so that it stays well below the limits of the
 * store.
 */
export const STATUSES_PER_TRANSACTION_MAX = 200;

/** First and longest delay between two attempts to report to the leader. */
export const REPORT_RETRY_DELAY_MS_MIN = 50;
export const REPORT_RETRY_DELAY_MS_MAX = 1_000;

/**
 * Attempts to report the end of a session. After them a list of all open sessions is sent instead.
 */
export const CLOSE_REPORT_ATTEMPTS_MAX = 15;

/**
 * Time over which a manager spreads the descriptions that it reports again when the swarm's state
 * version rises, so that the leader can do other work in between.
 */
export const DESCRIPTIONS_REPEAT_MS = 5_000;

/**
 * Sessions in one announcement to the leader. Greater than {@link SESSIONS_MAX}. Larger
 * announcements are refused.
 */
export const ANNOUNCED_SESSIONS_MAX = 50_000;

/** Nodes that the leader marks ready in one transaction after an announcement. */
export const NODES_PER_TRANSACTION_MAX = 500;

/** Characters of a node's address in a report to the leader. Longer ones are refused. */
export const ADDRESS_LENGTH_MAX = 1_024;
