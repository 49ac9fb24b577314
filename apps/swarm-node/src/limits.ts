/**
 * The maximum number of rows in `plan` for each of started, stopped and pending tasks.
 * `--format json` lists more.
 */
export const PLAN_ROWS_MAX = 50;

/** The maximum number of managers that `doctor` connects to. */
export const DOCTOR_MANAGERS_MAX = 15;

/** The maximum number of syncs with which `doctor` measures the disk. */
export const DOCTOR_SYNCS_MAX = 50;

/** Time after which `doctor` stops measuring the disk. */
export const DOCTOR_SYNCS_MS_MAX = 2_000;

/** Free disk space below which `doctor` warns. */
export const DOCTOR_DISK_WARNING_BYTES = 1_000_000_000;

/** Free disk space that `doctor` reports as a fault: four segments of the Raft log. */
export const DOCTOR_DISK_FAULT_BYTES = 67_108_864;

/**
 * MTU below which `doctor` warns: a gossip packet of 1,400 bytes with the headers of UDP and IPv4.
 */
export const DOCTOR_MTU_MIN = 1_428;

/** The number of node pairs that `doctor` checks concurrently. */
export const DOCTOR_PATH_CONCURRENCY = 4;

/** The exclusive upper limit for durations in `swarm-node service` options: about 11 days. */
export const OPTION_SECONDS_MAX = 1_000_000;

/**
 * Longest time for which a client command waits for a node that has not yet locked its data
 * directory.
 */
export const START_GRACE_MS_MAX = 2_000;

/** Bytes of a file or of standard input that a command reads. A larger one is refused. */
export const INPUT_FILE_BYTES_MAX = 16 * 1024 * 1024;

/** The number of releases kept on a machine. The relay of an earlier one may still be running. */
export const MACHINE_RELEASES_KEPT = 3;

/**
 * The width that tables fit, unless the terminal is wider; and the width of an author in
 * `stack history`.
 */
export const TABLE_COLUMNS = 120;
export const AUTHOR_COLUMNS_MAX = 16;

/**
 * How long `deploy` and `doctor` wait for a DNS lookup, or for the response of a relay or an
 * application.
 */
export const REACH_RESPONSE_TIMEOUT_MS = 5_000;

/** The maximum number of redirects that `deploy` follows. */
export const PAGE_REDIRECTS_MAX = 3;

/** The number of characters that `deploy` shows per log line of a failing task. */
export const PAGE_LOG_CHARS_MAX = 400;

/**
 * The number of nodes on which `deploy` probes a port, and of addresses per host name that `deploy`
 * and `doctor` probe.
 */
export const REACH_NODES_MAX = 5;

/** The maximum number of ports probed per node, and of host names that `deploy` probes. */
export const REACH_PORTS_MAX = 32;

/**
 * This many published ports in a row are a range, which gets one line. Only its first port is
 * tried.
 */
export const RANGE_PORTS_MIN = 5;

/** The number of nodes, and of host names, that `doctor` probes concurrently. */
export const REACH_CONCURRENCY = 16;

/**
 * Items per node that `df` lists by size in a terminal. Smaller ones share one row, unless `--all`
 * is given.
 */
export const DF_ITEMS_MAX = 4;

/** Size below which `df` folds an item into that shared row. */
export const DF_ITEM_BYTES_MIN = 10_000_000;

/** Ids in the filter of one list. More take several requests, so that URLs stay below 8 KiB. */
export const FILTERED_IDS_MAX = 200;
