/**
 * Shortest validity of node certificates, in milliseconds: one hour. This is also the validity of
 * provisional certificates.
 */
export const NODE_CERTIFICATE_MS_MIN = 3_600_000;

/** Root rotations that a node can miss. After more, it must join again. */
export const RETIRED_ROOTS_MAX = 3;

/**
 * Revoked keys of former managers. Beyond it, the oldest are dropped. They never expire, because a
 * clock may be wrong.
 */
export const REVOKED_KEYS_MAX = 1_000;

/**
 * Shortest time between two new gossip keys, in milliseconds. Nodes that are removed meanwhile
 * share one.
 */
export const GOSSIP_KEY_INTERVAL_MS_MIN = 3_000;

/**
 * Time for all nodes to learn of a step before the next one, in milliseconds. A new gossip key is
 * used after it, and the old one is refused after twice as long.
 */
export const PROPAGATION_MS = 10_000;

/** Characters of a certificate, key or certificate request in a call. */
export const PEM_LENGTH_MAX = 65_536;
