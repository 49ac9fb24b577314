import { LOG_LINE_BYTES_MAX } from "../limits.ts";

/** Time for which a log is kept after its task was removed. */
export const KEPT_LOG_MS: number = 7 * 24 * 3_600_000;

/** Bytes of all retained logs of a node. */
export const KEPT_BYTES_MAX: number = 2 * 1024 ** 3;

/** The part of their disk that retained logs may take. */
export const KEPT_DISK_SHARE = 0.05;

/** The part of the free space that retained logs may take, if their own space counts as free. */
export const KEPT_FREE_SHARE = 0.25;

/** Bytes of retained logs that survive on a full disk, since they may explain what filled it. */
export const KEPT_BYTES_MIN: number = 4 * 1024 * 1024;

/** Free bytes that no new log uses, so that keeping never fills a disk. */
export const KEPT_RESERVE_BYTES: number = 16 * 1024 * 1024;

/** Retained logs of a node. */
export const KEPT_LOGS_MAX = 10_000;

/**
 * Logs that are copied at the same time. Each may use an equal share of the budget; a longer one
 * loses its middle.
 */
export const KEPT_COPIES_MAX = 4;

/** Bytes of the first line of a retained log, which describes it. */
export const KEPT_HEADER_BYTES_MAX = 4_096;

/**
 * Bytes of records up to which a retained log is cached with its header. Opening its file would
 * cost far more than searching it. With `KEPT_LOGS_MAX` logs, the cache has at most 10 MB.
 */
export const KEPT_CACHED_BYTES_MAX = 1_024;

/**
 * Time for which the files of an ended task wait for the copy of its log. After half of it, the
 * copy skips to the end.
 */
export const KEEP_MS_MAX = 20_000;

/** Timeout for retaining a task's log before its volume is replaced or deleted. */
export const KEEP_EARLY_MS_MAX = 4_000;

/** Timeout for retaining a task's log before a restart without managers. */
export const KEEP_BEFORE_RESTART_MS_MAX = 1_000;

/** Last lines that are kept of a log that is cut, if its files cannot be read directly. */
export const KEPT_LAST_LINES = 1_000;

/** Bytes of one read of a log file. */
export const SCAN_BYTES: number = 1024 * 1024;

/** Bytes of records that are decoded without a pause. */
export const SCAN_DECODED_BYTES: number = 64 * 1024;

/**
 * Longest record of a log file: JSON needs up to six bytes to escape one byte. A longer one counts
 * as damaged.
 */
export const SCAN_RECORD_BYTES_MAX: number = 8 * LOG_LINE_BYTES_MAX;

/** Reads of log files at the same time. Node.js has four threads for files, and Raft needs one. */
export const SCAN_READS_MAX = 2;

/**
 * Timeout for the next chunk of a log. The search then reports the task, and continues without it.
 */
export const SEARCH_STEP_MS_MAX = 20_000;

/**
 * The largest tail that a node selects itself. For a larger one it sends all lines, and the manager
 * selects.
 */
export const SEARCH_TAIL_MAX = 20_000;
