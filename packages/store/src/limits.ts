/** How often a member checks whether it has something to do, in milliseconds. */
export const TICK_MS = 100;

/** The least time between two greetings to one address, in milliseconds. */
export const GREETING_INTERVAL_MS = 400;

/** How long a greeting may take, including the lookup of the name, in milliseconds. */
export const GREETING_TIMEOUT_MS = 2_000;

/** How long an answer, or the address of a caller, stays valid, in milliseconds. */
export const GREETING_LIFETIME_MS = 4_000;

/**
 * How long all founders must have been ready before they found a group, in milliseconds. In this
 * time, the running members of an earlier group greet a founder that they miss.
 */
export const FOUNDING_DELAY_MS = 2_000;

/** How long a problem must last before it is logged, in milliseconds. */
export const LOG_DELAY_MS = 2_000;

/** How often a lasting problem is logged again, in milliseconds. */
export const LOG_REPEAT_MS = 30_000;

/** How long a dial waits for a lookup before it uses the last known IP address, in milliseconds. */
export const LOOKUP_PATIENCE_MS = 500;

/** The default timeout of `setMembers`, in milliseconds. */
export const SET_MEMBERS_TIMEOUT_MS_DEFAULT = 60_000;

/** How long `close` waits for the sockets and the directory after Raft, in milliseconds. */
export const CLOSE_TIMEOUT_MS = 2_000;

/** The most entries in `peers`. Each member greets all others, and the leader feeds them all. */
export const PEERS_MAX = 15;

/** The most members, current or former, whose addresses a process remembers. */
export const CONTACTS_MAX = 256;

/** A shorter secret, in bytes, causes a warning. */
export const SECRET_BYTES_ADVISED = 16;
