/** Timeout for a node to report which process owns its identity, and for a manager to accept a starting node's connection. */
export const HOLDER_RESPONSE_TIMEOUT_MS = 2_000;

/** How often a manager asks a node that does not respond in that time, while gossip sees it alive. */
export const HOLDER_ATTEMPTS_MAX = 3;

/** Time for a manager to tell a starting node whether it runs already. Longer than all attempts together. */
export const HOLDER_CHECK_MS = 8_000;

/** How often a rejected duplicate of a node announces itself to the original. */
export const COPY_REMINDER_MS = 5_000;

/** Time without an announcement after which a node stops reporting its duplicate. */
export const COPY_FORGOTTEN_MS = 20_000;

/** Nodes that a node behind NAT asks whether they reach it. */
export const WITNESSES_MAX = 3;

/** Time for each of them to connect to it. */
export const CALL_BACK_MS = 5_000;
