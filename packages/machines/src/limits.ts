/** `machine add` adds managers until the swarm has this many. */
export const MANAGERS_WANTED = 3;

/**
 * How long a command waits for a node to become ready, to be noticed as down, or to change its
 * role.
 */
export const NODE_WAIT_MS = 60_000;

/**
 * How long `machine rm` waits for tasks to move, and for a demotion, which can wait ten minutes for
 * copies of images.
 */
export const DRAIN_WAIT_MS = 900_000;

/** `machine add` checks the ports between the machine and this many other nodes. */
export const CHECKED_PATHS_MAX = 5;

/** The maximum number of machines queried concurrently. */
export const CONCURRENT_MACHINES_MAX = 8;

/** The number of attempts at the sudo password. */
export const PASSWORD_TRIES = 3;

/** The maximum size of a Node.js archive, and of the binary in it. */
export const NODE_BYTES_MAX: number = 512 * 2 ** 20;

/** Managers abort a join after this time. */
export const JOIN_TIMEOUT_MS = 20_000;
