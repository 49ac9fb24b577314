/** Maximum bytes of one frame of a backup file. A frame holds one chunk of a snapshot. */
export const BACKUP_FRAME_BYTES_MAX = 16_777_216;

/**
 * Up to this size of the swarm, a new node enters the gossip through all managers simultaneously.
 * Above it, through one.
 */
export const ALL_SEEDS_NEW_NODES_MAX = 8;

/**
 * The same for a restarted worker, which also asks the nodes that it has stored. If the one manager
 * is down, it finds the others up to 5 s later.
 */
export const ALL_SEEDS_RESTART_NODES_MAX = 32;

/** Addresses of the machine that the message about a lost one lists. */
export const NAMED_ADDRESSES_MAX = 8;
