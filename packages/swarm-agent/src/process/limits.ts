import { LOG_LINE_BYTES_MAX } from "../limits.ts";

/**
 * Default size at which a task's log is rotated. Two files are kept, so a log takes at most twice
 * this size. Older lines are deleted.
 */
export const LOG_FILE_BYTES_MAX: number = 10 * 1024 * 1024;

/** Smallest size at which a log is rotated, whatever its options. */
export const LOG_FILE_BYTES_MIN: number = 64 * 1024;

/**
 * Bytes of output that are read at a time, so that a task with much output does not block the node.
 * More are read only for a longer line.
 */
export const LOG_CHUNK_BYTES: number = 64 * 1024;

/** Size from which a file of raw output is truncated after it was copied into the log. */
export const RAW_TRUNCATE_BYTES: number = 1024 * 1024;

/**
 * Raw output that was not copied into the log yet. Beyond it the output is dropped, and the log
 * says how much, so that a fast task cannot fill the disk.
 */
export const RAW_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Lines copied at a time. This limits the log of one task to about 200 000 lines per second. More
 * output waits, and is dropped at `RAW_BYTES_MAX`.
 */
export const LOG_LINES_PER_POLL_MAX = 10_000;

/** Lines of one read, since very short lines take much longer than their bytes suggest. */
export const LOG_LINES_PER_READ_MAX = 4_000;

/**
 * Longer lines are written as base64 into the log file, since escaping them could block the node.
 */
export const LOG_TEXT_BYTES_MAX: number = 64 * 1024;

/** Longest record in the log file. Longer ones count as damaged. */
export const LOG_RECORD_BYTES_MAX: number = 2 * LOG_LINE_BYTES_MAX;

/** Interval at which the process is checked, unless its shell is a child of this process. */
export const LIVENESS_POLL_MS = 2_000;

/**
 * After this time without a measurement of tasks, any pid may belong to a new process, so all are
 * read again.
 */
export const SESSION_INDEX_FRESH_MS = 60_000;

/** Poll interval while waiting for a killed process to exit. */
export const KILLED_POLL_MS = 10;

/** Time for the task's shell to start, which normally takes milliseconds. */
export const LAUNCH_TIMEOUT_MS = 5_000;

/** Size of a task's state files (`pid`, `exit`, `launch`). */
export const SMALL_FILE_BYTES_MAX: number = 64 * 1024;

/** Characters that are kept of the output of a helper program, such as `mount` or `tar`. */
export const COMMAND_OUTPUT_CHARS_MAX = 8_192;

/**
 * Maximum entries of a host folder that is mirrored to add a missing mount point. Each entry needs
 * its own mount.
 */
export const MIRRORED_ENTRIES_MAX = 2_000;

/** Symbolic links that are followed in the target of a mount, as in Linux. */
export const SYMBOLIC_LINKS_MAX = 40;

/** Commands of `docker exec` that run in one process task at the same time. More are refused. */
export const EXECS_PER_TASK_MAX = 128;

/** Maximum scans for leftover `docker exec` processes after their task has ended. */
export const EXEC_SWEEPS_MAX = 10;

/** Characters of a name in an archive for `docker cp`. */
export const ARCHIVE_PATH_CHARS_MAX = 4_096;

/**
 * Characters of the names of all folders and links in an archive for `docker cp`, which are kept in
 * memory.
 */
export const ARCHIVE_PATHS_CHARS_MAX: number = 8 * 1024 * 1024;

/**
 * Process environments that are read concurrently when searching for an abandoned node's processes.
 */
export const ENVIRONMENTS_AT_ONCE_MAX = 64;
