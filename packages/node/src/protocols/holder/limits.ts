/**
 * Timeout for a node to report which process owns its identity, and for a manager to accept a
 * starting node's connection.
 */
export const HOLDER_RESPONSE_TIMEOUT_MS = 2_000;

/** Maximum queries to a node that times out while gossip still reports it alive. */
export const HOLDER_ATTEMPTS_MAX = 3;

/**
 * Time for a manager to tell a starting node whether it runs already. Longer than all attempts
 * together.
 */
export const HOLDER_CHECK_MS = 8_000;

/** Maximum peers that a node behind NAT asks to connect back to it. */
export const WITNESSES_MAX = 3;
