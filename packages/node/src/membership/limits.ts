/**
 * Time for the other managers to remove one that leaves. After it the node leaves anyway, and they
 * still count it as a manager.
 */
export const STEP_DOWN_TIMEOUT_MS = 5_000;

/**
 * Time in which a leader and a majority of the managers have to respond, or the quorum counts as
 * lost.
 */
export const QUORUM_WAIT_MS = 5_000;

/** Delay before a node tries again to complete its promotion, or to change its unlock key. */
export const ROLE_RETRY_MS = 1_000;

/** Delay before a manager whose disk failed tries to start again. */
export const MANAGER_RETRY_MS = 5_000;

/** Maximum bytes of one frame of a backup file. A frame holds one chunk of a snapshot. */
export const BACKUP_FRAME_BYTES_MAX = 16_777_216;

/** How often a restore checks whether its node is ready for the volumes. */
export const RESTORED_CHECK_MS = 100;

/**
 * Up to this size of the swarm, a new node enters the gossip through all managers simultaneously.
 * Above it, through one.
 */
export const SMALL_SWARM_NODES_MAX = 8;

/** How often a member checks that its machine still has its address. */
export const ADDRESS_CHECK_MS = 5_000;

/** How often a member behind NAT asks another node whether its address still leads to it. */
export const NAT_CHECK_MS = 60_000;

/** Addresses of the machine that the message about a lost one lists. */
export const NAMED_ADDRESSES_MAX = 8;
