/** How often a member checks whether it has something to do, in milliseconds. */
export const TICK_MS = 100;

/** The least time between two greetings to one address, in milliseconds. */
export const GREETING_INTERVAL_MS = 400;

/**
 * How long all founders must have been ready before they found a group, in milliseconds. In this
 * time, the running members of an earlier group greet a founder that they miss.
 */
export const FOUNDING_DELAY_MS = 2_000;

/** The default timeout of `setMembers`, in milliseconds. */
export const SET_MEMBERS_TIMEOUT_MS_DEFAULT = 60_000;

/** The most entries in `peers`. Each member greets all others, and the leader feeds them all. */
export const PEERS_MAX = 15;

/** The most members, current or former, whose addresses a process remembers. */
export const CONTACTS_MAX = 256;
