/**
 * Lamport times for which recent messages are remembered, as in Serf, to forward each only once.
 * Failure mode: an older message is dropped.
 */
export const timesRemembered = 512;

/**
 * Recent messages that are remembered for all times together. At their maximum size, they still fit
 * into a state exchange. Failure mode: the oldest time is forgotten, and older messages are
 * dropped.
 */
export const messagesRememberedMax = 1024;

/** Intents of unknown nodes. Failure mode: further ones are neither stored nor forwarded. */
export const intentsMax = 4096;

/** Milliseconds for which an intent of an unknown node is kept, as in Serf. */
export const intentRetentionMs = 300_000;

/**
 * Maximum accepted Lamport time. No cluster reaches it, and numbers are still exact there. Failure
 * mode: the message is malformed.
 */
export const lamportTimeMax: number = 2 ** 52;

/**
 * Bytes of a query response with its header, as in Serf. Failure mode: a list of keys is shortened;
 * other responses are not sent.
 */
export const responseBytesMax = 1024;

/**
 * Queries of this node that wait for responses. Failure mode: the oldest receives no more
 * responses.
 */
export const openQueriesMax = 64;

/**
 * Maximum timeout of a query in milliseconds: the limit of timers. Failure mode: `query` throws
 * `invalid-argument`.
 */
export const queryTimeoutMsMax: number = 2 ** 31 - 1;

/** Filters of one query. Failure mode: it is forwarded but not answered. */
export const filtersMax = 16;

/**
 * Milliseconds for which failed and left members are remembered, and failed ones retried, as in
 * Serf.
 */
export const memberRetentionMs = 86_400_000;

/**
 * Bytes of the name and of the payload of a received event or query: Serf's limit. Messages that
 * are too large for gossip are not forwarded. Failure mode: the message is malformed.
 */
export const eventBytesMax = 9216;

/**
 * Length of a regular expression in a filter. Failure mode: the query is forwarded but not
 * answered.
 */
export const expressionLengthMax = 512;

/**
 * Steps for matching a regular expression: a few milliseconds. Failure mode: the query is forwarded
 * but not answered.
 */
export const expressionStepsMax = 100_000;
