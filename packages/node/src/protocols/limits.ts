import type { BackoffRange } from "@waggle/swarm-state/internal";

/** Time for a complete join, as in Docker. */
export const JOIN_TIMEOUT_MS = 20_000;

/**
 * Maximum concurrent joins through one manager. Beyond it, the oldest connection without a valid
 * token is closed, or else the new one.
 */
export const CONCURRENT_JOINS_MAX = 128;

/** Bytes of one message of the join protocol. */
export const JOIN_MESSAGE_BYTES_MAX = 1024 * 1024;

/**
 * Log streams that a node serves at the same time: one for each task and reader. More are refused.
 */
export const LOG_STREAMS_MAX = 2_048;

/** Time for the client of a log stream to send its request. After it the connection is closed. */
export const LOG_REQUEST_TIMEOUT_MS = 10_000;

/**
 * Bytes of one frame of a log stream: many lines, or a single long one. Larger ones close the
 * stream.
 */
export const LOG_FRAME_BYTES_MAX = 2 * 1024 * 1024;

/** Bytes of lines from which a frame is sent without waiting for more lines. */
export const LOG_BATCH_BYTES = 32 * 1024;

/**
 * Frames of a log stream that the reader has not processed yet. After these, the node with the task
 * waits.
 */
export const LOG_FRAMES_IN_FLIGHT_MAX = 128;

/** Delay before a log is opened again after a failure. */
export const LOG_BACKOFF: BackoffRange = { minMs: 500, maxMs: 4_000 };

/**
 * Attempts to read a log that does not wait for its node, and the time after which a third one is
 * not made.
 */
export const LOG_ATTEMPTS_MAX = 3;
export const LOG_RETRY_MS_MAX = 5_000;

/** How often a log that is being read checks whether its node was marked as down. */
export const LOG_NODE_CHECK_MS = 1_000;

/** Inactivity timeout after which a search skips a node. */
export const LOG_SEARCH_SILENCE_MS = 10_000;

/** Time for a node to delete its retained logs. */
export const LOG_PRUNE_MS_MAX = 20_000;

/**
 * Maximum clock skew between a joining node and its manager. Certificates are backdated by one
 * hour.
 */
export const CLOCK_DIFFERENCE_MS_MAX = 3_000_000;

/**
 * Longest delay between renewals of a node whose clock is so wrong that each new certificate is due
 * immediately.
 */
export const WRONG_CLOCK_RENEWAL_MS_MAX = 1_800_000;

/**
 * Time for one manager to respond to a call about an attached container. Then the next manager is
 * asked.
 */
export const ATTACH_CALL_TIMEOUT_MS = 10_000;

/**
 * Networks that a node has left, whose names it still shows in containers and events. The oldest
 * ones are forgotten.
 */
export const FORMER_NETWORKS_MAX = 1_000;

/**
 * Commands of `docker exec` and copies of `docker cp` that one node serves at the same time. More
 * are refused.
 */
export const ACCESS_REQUESTS_MAX = 256;

/** Connections that a node forwards to its tasks at the same time. More are refused. */
export const FORWARD_REQUESTS_MAX = 512;

/** Time that `doctor` waits for the response of a node, a manager or a Docker Engine. */
export const DOCTOR_ANSWER_MS = 5_000;

/** Time for which `doctor network` waits for a TCP connection or a DNS response. */
export const DOCTOR_PROBE_TIMEOUT_MS = 3_000;

/** Timeout for a program that a `doctor network` probe runs. */
export const DOCTOR_PROGRAM_TIMEOUT_MS = 20_000;

/** Overlay networks of a node whose tunnels `doctor network` probes. */
export const DOCTOR_NETWORKS_MAX = 16;

/** Maximum datagrams that `doctor network` sends from one node to another at a time. */
export const DOCTOR_PROBES_MAX = 64;

/** Maximum firewall chains or zones per node for which `doctor network` prints commands. */
export const DOCTOR_CHAINS_MAX = 8;

/**
 * Redirects to the leader that a joining node follows. After more, the join through this manager
 * fails.
 */
export const JOIN_REDIRECTS_MAX = 5;
