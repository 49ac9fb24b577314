/**
 * Default for the number of connections per listener: enough for 5,000 nodes on one manager. Each
 * one takes some 70 KB. Further ones are closed and counted.
 */
export const CONNECTIONS_MAX_DEFAULT = 8192;

/**
 * Default for the number of connections per listener without a complete handshake, most of which
 * wait for a handshake slot. Further ones are closed and counted; each of their new attempts costs
 * more than waiting does.
 */
export const PENDING_HANDSHAKES_MAX_DEFAULT = 5_000;

/**
 * Default for the number of TLS handshakes that a transport computes at the same time, as the
 * listener. One takes about 3 ms of CPU, so that more would block the event loop when thousands of
 * peers connect at once.
 */
export const CONCURRENT_HANDSHAKES_MAX_DEFAULT = 8;

/**
 * Time after which a TLS handshake no longer counts as concurrent, in milliseconds: a peer that
 * falls silent does not hold up the others. The handshake itself continues. With this value, silent
 * peers delay others no more than real handshakes do.
 */
export const HANDSHAKE_SLOT_MS_MAX = 20;

/**
 * Handshakes with dialers of low priority that are in progress at the same time. The number starts
 * at the minimum.
 */
export const LOW_PRIORITY_HANDSHAKES_MIN = 4;
export const LOW_PRIORITY_HANDSHAKES_MAX = 32;

/**
 * Each such handshake that takes longer lowers that number by one, and each other one raises it, in
 * milliseconds. It is above the round trip of a satellite link, and far below the timeouts.
 */
export const LOW_PRIORITY_SLOW_HANDSHAKE_MS = 800;

/**
 * Time after which such a handshake no longer counts as in progress, in milliseconds. It grows
 * while peers with a valid certificate take long for theirs.
 */
export const LOW_PRIORITY_SLOT_MS_MIN = 500;

/**
 * The share of a listener's incomplete handshakes that waiting dialers of low priority may take.
 * Further ones are told when to try again.
 */
export const LOW_PRIORITY_PENDING_SHARE_MAX = 0.75;

/**
 * Default for how long a dialer of low priority waits for its handshake, in milliseconds. Then it
 * is told when to try again.
 */
export const LOW_PRIORITY_WAIT_MS_DEFAULT = 2_000;

/**
 * While a listener is not ready, such a dialer waits at most this time for each one that waits, in
 * milliseconds. So a few are turned away soon, and thousands slowly.
 */
export const UNREADY_WAIT_MS_PER_DIALER = 25;

/** The longest `retryAfterMs` that a listener can send, or anyone who forges its answer. */
export const RETRY_AFTER_MS_MAX = 8_000;

/** Bytes that a dialer may send before its handshake begins. Then the connection is closed. */
export const CLIENT_HELLO_BYTES_MAX: number = 32 * 1024;

/**
 * Default for how long a dialer waits for the listener's TLS handshake, in milliseconds: a listener
 * that thousands of peers dial at once takes tens of seconds for them. Then `dial` fails with
 * `timeout`.
 */
export const ANSWER_TIMEOUT_MS_DEFAULT = 60_000;

/**
 * Maximum number of certificates of a peer's chain that are examined: its own and four
 * intermediates.
 */
export const CHAIN_LENGTH_MAX = 5;

/** Maximum number of roots: the current one, the next one, and some that were replaced. */
export const ROOTS_MAX = 16;
