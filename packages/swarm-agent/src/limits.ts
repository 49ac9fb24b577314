/**
 * Tasks on one node, including ended ones that are kept as history. Each needs a folder, two small
 * files and, while it runs, a file watcher. More tasks are rejected with an error.
 */
export const TASKS_MAX = 10_000;

/**
 * Tasks in one complete set of assignments, which is collected in memory. Greater than `TASKS_MAX`,
 * so that surplus tasks can be rejected one by one. If a manager sends more, the session is closed.
 */
export const ASSIGNED_TASKS_MAX = 50_000;

/**
 * Secrets, configs, networks and network members in one complete set of assignments, which is
 * collected in memory. The members are all tasks in the node's networks. If a manager sends more,
 * the session is closed.
 */
export const ASSIGNED_DEPENDENCIES_MAX = 200_000;

/**
 * How long a step waits for a secret or config before it fails and is retried. After a restart of
 * the agent, tasks are available immediately, but their secrets arrive only with the first session.
 */
export const FILE_CONTENT_WAIT_MS = 5_000;

/**
 * Statuses in one report. A status has less than 1 KiB, so a frame stays far below the limit of any
 * transport. The others follow in the next report.
 */
export const STATUSES_PER_REPORT_MAX = 500;

/**
 * Unacknowledged reports. With more, new statuses wait, and replace older ones of the same task.
 */
export const REPORTS_IN_FLIGHT_MAX = 4;

/** Longest delay between attempts, unless they fail slowly in a swarm of hundreds. */
export const SESSION_BACKOFF_MS_MAX = 8_000;

/**
 * Maximum delay before trying a manager that has not failed in this round, so that dead managers do
 * not delay reaching the last live one.
 */
export const SESSION_NEXT_MANAGER_MS_MAX = 1_000;

/** The largest number of nodes that counts as a small swarm. */
export const SMALL_SWARM_NODES_MAX = 32;

/**
 * Time without a manager that has a quorum after which the agent is isolated, and restarts its
 * tasks itself.
 */
export const ISOLATED_AFTER_MS = 10_000;

/** Known managers. A swarm has only a few; more are ignored. */
export const MANAGERS_MAX = 64;

/**
 * Time for which a step with temporary errors is retried. After it the task ends, so that it can
 * run on another node.
 */
export const STEP_FAILING_MS_MAX = 60_000;

/**
 * Time for which a step may show no progress, besides the health check and grace period of its
 * spec. After it the task ends. It is longer than the silence that ends a pull.
 */
export const STEP_SILENCE_MS_MAX = 360_000;

/**
 * Time after its start and its first passed health check in which a task must become ready.
 * Otherwise it fails.
 */
export const READY_WAIT_MS_MAX = 300_000;

/**
 * The readiness timeout for a task of a Compose service. Also how long it may be unhealthy before
 * its first successful check.
 */
export const SLOW_START_MS_MAX = 1_800_000;

/** How many distinct failures of one start are shown as the task's message. */
export const SHOWN_FAILURES_MAX = 3;

/**
 * A task fails this long after its first `failure` that counts, unless it belongs to a Compose
 * service.
 */
export const FAILING_START_MS_MAX = 60_000;

/**
 * Replaces `STEP_FAILING_MS_MAX` and `STEP_SILENCE_MS_MAX` while a node condition affects the task.
 */
export const STEP_WITH_CONDITION_MS_MAX = 15_000;

/** Time to kill what a failed step has left. After it the failure is reported anyway. */
export const TERMINATE_TIMEOUT_MS = 15_000;

/** Interval at which the disks of the agent and of a local Docker Engine are checked. */
export const DISK_CHECK_INTERVAL_MS = 5_000;

/** A disk with less free space is full. It counts as full until it has twice as much. */
export const DISK_FREE_BYTES_MIN: number = 1024 * 1024;

/**
 * Timeout of a small write. After it, a status is reported without being persisted, and a disk
 * check reports a hung disk.
 */
export const DISK_TIMEOUT_MS = 15_000;

/**
 * Characters of an error in a status. More are cut off, since statuses are replicated to all
 * managers.
 */
export const ERROR_TEXT_CHARS_MAX = 1_024;

/** Characters of a failed health check's output in the task's error. More is cut off. */
export const HEALTH_OUTPUT_CHARS_MAX = 200;

/** Size of a task's record on disk. Larger files count as damaged. */
export const TASK_RECORD_BYTES_MAX: number = 4 * 1024 * 1024;

/** How long a stop waits until networks and secrets are on the disk. */
export const STORE_CLOSE_MS_MAX = 2_000;

/** A journal is rewritten when its changes exceed both this size and that of its items. */
export const JOURNAL_CHANGES_CHARS_MIN: number = 1024 * 1024;

/**
 * Task records that are written at the same time. Thousands of tasks can arrive in one message, but
 * a process may have a thousand open files.
 */
export const RECORDS_AT_ONCE_MAX = 32;

/**
 * Bytes of one line of output. Longer lines are split, so that readers need no more memory than
 * this per line.
 */
export const LOG_LINE_BYTES_MAX: number = 1024 * 1024;

/** Longest grace period: one day. JavaScript timers end at 24 days. */
export const GRACE_PERIOD_MS_MAX: number = 24 * 60 * 60 * 1000;

/**
 * Longest delay after attempts that failed slowly, per node of the swarm and in total. The leader
 * waits longer than that for the next agent.
 */
export const OVERLOAD_BACKOFF_MS_PER_NODE = 20;
export const OVERLOAD_BACKOFF_MS_MAX = 48_000;

/** Time after its last use for which a node keeps a bundle. */
export const BUNDLE_KEPT_MS: number = 24 * 60 * 60 * 1000;

/** Bytes of the manifest of a bundle. */
export const BUNDLE_MANIFEST_BYTES_MAX: number = 16 * 1024;

/** Free disk space that unpacking a bundle must leave, for the node's own data. */
export const BUNDLE_DISK_RESERVE_BYTES: number = 256 * 1024 * 1024;

/** Time that an executor has to measure a task. Engine 20.10 takes up to a second. */
export const USAGE_READ_MS_MAX = 2_000;

/** How long a stop waits until the leader has stored the restart. */
export const RESTART_ANNOUNCEMENT_MS_MAX = 3_000;

/**
 * Time for a program that normally exits quickly, such as `ps`, `ip` or `getent`. It is killed
 * then, and its step fails.
 */
export const PROGRAM_TIMEOUT_MS = 120_000;

/**
 * Timeout for `sync`, `cp` and `rm`, whose time depends on the amount of data. It is long enough
 * for a very large volume on a slow disk, and only ends the wait for a disk that hangs.
 */
export const DISK_PROGRAM_TIMEOUT_MS: number = 6 * 60 * 60 * 1000;

/**
 * If a killed process still exists after this time, it hangs in the kernel. The step is then
 * retried later.
 */
export const KILL_TIMEOUT_MS = 10_000;

/** How long a stop waits for the end of tasks that have no record. */
export const DISCARD_MS_MAX = 10_000;

/**
 * How much of the latest output of a one-off command is kept, for a client that has lost its
 * connection.
 */
export const ONE_OFF_KEPT_BYTES: number = 8 * 1024 * 1024;

/** The limit of that replay buffer in chunks. */
export const ONE_OFF_KEPT_PARTS = 10_000;

/** Paths and volumes that the node remembers of one disk. It forgets the oldest. */
export const PLACES_PER_DISK_MAX = 2_000;

/** Symbolic links that the node follows in one path, as Linux does. */
export const LINKS_IN_PATH_MAX = 40;

/** Timeout for reading a disk's free space, and for discovering the disks. */
export const DISK_SPACE_TIMEOUT_MS = 3_000;

/**
 * How long a report waits for folder sizes. The scan continues, and the next report includes its
 * result.
 */
export const COUNT_WAIT_MS = 10_000;

/** Folders whose sizes are counted at the same time. */
export const COUNTS_AT_ONCE_MAX = 4;

/** Volumes, paths and logs listed in one report. The largest are chosen. */
export const DISK_USES_MAX = 200;

/** Time for a task to accept a forwarded connection, including the start of a helper process. */
export const TASK_CONNECT_TIMEOUT_MS = 10_000;
