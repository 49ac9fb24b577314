/**
 * Maximum hosts in one set, since each needs an address in one /24. A larger count is rejected
 * before anything is created.
 */
export const HOSTS_MAX = 250;

/**
 * Hosts of one set that find each other by ARP. More get permanent neighbour entries: all
 * namespaces share one limit of learned entries, which is 1,024 by default.
 */
export const HOSTS_WITH_ARP_MAX = 16;

/**
 * Default timeout of a command on a host. After it, the command is killed and its promise rejects.
 */
export const COMMAND_TIMEOUT_MS = 30_000;

/**
 * Bytes that a command may print on one stream. Beyond them it is killed, and its promise rejects.
 */
export const COMMAND_OUTPUT_BYTES_MAX: number = 16 * 1024 * 1024;

/**
 * Time for processes to end and for control groups to be empty after `SIGKILL`. Then removing the
 * hosts fails.
 */
export const REMOVAL_TIMEOUT_MS = 15_000;
