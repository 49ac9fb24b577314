/**
 * The timeout for renewals and other short requests. Several attempts must fit into the 45 s before
 * removal.
 */
export const REQUEST_TIMEOUT_MS = 10_000;

/**
 * The interval in which the task is read before its start and after its output, and failed requests
 * are repeated.
 */
export const POLL_MS = 200;

/** How long the managers may be unreachable before the client gives up. */
export const OUTAGE_MS_MAX = 300_000;

/** How long the task may wait for a node. */
export const PENDING_MS_MAX = 30_000;

/** How long a node may prepare the task without any progress. */
export const PREPARING_MS_MAX = 600_000;

/** A connection without a heartbeat for this time is lost. Managers send one every 5 s. */
export const SILENCE_MS_MAX = 20_000;

/** The largest frame of input that managers accept. */
export const INPUT_FRAME_BYTES_MAX: number = 64 * 1024;

/** How long the task's node may be down before the client gives up. */
export const LOST_NODE_MS_MAX = 30_000;
