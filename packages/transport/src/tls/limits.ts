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

/** Handshakes with dialers of low priority that are in progress at the same time. */
export const LOW_PRIORITY_HANDSHAKES_MAX = 32;

/** Time after which such a handshake no longer counts as in progress, in milliseconds. */
export const LOW_PRIORITY_SLOT_MS_MAX = 500;

/**
 * Dialers of low priority that wait for their handshake, for about 2 s at most. Further ones are
 * told when to try again.
 */
export const LOW_PRIORITY_WAITING_MAX = 128;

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
