/** Maximum bytes of one frame of a backup file. A frame holds one chunk of a snapshot. */
export const BACKUP_FRAME_BYTES_MAX = 16_777_216;

/**
 * Up to this size of the swarm, a new node enters the gossip through all managers simultaneously.
 * Above it, through one.
 */
export const SMALL_SWARM_NODES_MAX = 8;

/** Addresses of the machine that the message about a lost one lists. */
export const NAMED_ADDRESSES_MAX = 8;
