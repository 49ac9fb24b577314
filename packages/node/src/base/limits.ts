/** Bytes of the identity file, enough for a thousand managers. A larger file counts as damaged. */
export const IDENTITY_FILE_BYTES_MAX = 4 * 1024 * 1024;

/** Earlier Raft ids that a manager remembers, one per recovery from a lost quorum; the oldest is forgotten. */
export const FORMER_RAFT_IDS_MAX = 100;

/** Delay before a failed write of the identity file is tried again. */
export const IDENTITY_RETRY_MS = 5_000;

/** Time for which a node answers with the same measurement of its load. */
export const LOAD_SAMPLE_MS = 1_000;

/** Longest path of a Unix socket on Linux. With a longer one, the node does not start. */
export const SOCKET_PATH_BYTES_MAX = 107;

/** Interval at which a node with `--take-docker-socket` checks whether the Engine has created that socket again. */
export const DOCKER_SOCKET_CHECK_MS = 1_000;

/** How often a node without a Docker Engine looks for one. */
export const ENGINE_SEARCH_INTERVAL_MS = 2_000;

/** Time for a socket to answer whether it belongs to a Docker Engine. */
export const ENGINE_PROBE_MS = 2_000;

/** Time for the disks to report their free space. Then the node reports its load without it. */
export const LOAD_DISK_WAIT_MS = 200;
