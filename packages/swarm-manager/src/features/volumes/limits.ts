/** Moves and imports of volumes at the same time. Further ones are refused. */
export const MOVES_MAX = 8;

/**
 * An attempt to move a volume ends if a node makes no progress for this time. The target may need
 * long to sync its disk.
 */
export const MOVE_STALL_TIMEOUT_MS = 180_000;

/**
 * A move is given up if its attempts have failed for this time. The volume then stays where it was.
 */
export const MOVE_GIVE_UP_MS = 300_000;

/** Characters of an error that a volume keeps. */
export const MOVE_ERROR_CHARS_MAX = 1_000;

/** Nodes with an old copy that a volume remembers. */
export const FORMER_NODES_MAX = 10;

/** The maximum number of concurrent measurement requests to nodes. */
export const CONCURRENT_MEASUREMENTS_MAX = 32;

/** Time for a node to delete a volume. */
export const REMOVAL_MS_MAX = 300_000;

/**
 * Replicas of one service whose data a plan inspects. The scheduler keeps all of them with their
 * data.
 */
export const PLANNED_REPLICAS_MAX = 20;

/**
 * Pre-copy rounds that a move makes while the tasks run. It stops earlier if a round does not halve
 * the remaining data.
 */
export const PRECOPY_ROUNDS_MAX = 4;

/** Standby copies that one node sends at the same time. */
export const CONCURRENT_STANDBY_COPIES_MAX = 4;

/** Timeout for a query to a node about a standby. */
export const STANDBY_QUERY_TIMEOUT_MS = 20_000;

/** How often the leader checks that the copy store of a standby exists. */
export const STANDBY_CHECK_MS = 60_000;

/**
 * The first delay after a standby copy has not reached a node, unless copies are wanted more often.
 */
export const STANDBY_RETRY_MS = 10_000;

/** The first delay after a standby copy has failed, and may have paused tasks. It then doubles. */
export const STANDBY_BACKOFF_MS_MIN = 30_000;

/** The longest such delay, unless copies are wanted less often. */
export const STANDBY_BACKOFF_MS_MAX = 900_000;

/** Nodes that the leader asks in one search for the node of a standby. */
export const STANDBY_CANDIDATES_MAX = 10;

/** Entries in each of a volume's lists of leftovers, retired stores and old copies to mark. */
export const LEFTOVERS_MAX = 20;

/** The longest delay after the transfer of a copy store has failed. */
export const TRANSFER_BACKOFF_MS_MAX = 300_000;

/** How long an export may pause containers, unless the request or their services set that. */
export const EXPORT_PAUSE_MS = 5_000;

/** Volumes for whose copies the leader scans all nodes concurrently, after a recovery. */
export const CONCURRENT_COPY_SCANS_MAX = 4;

/** Copies, and unresponsive nodes, that the scan of a volume records. */
export const COPY_SCAN_NODES_MAX = 20;

/** Volumes whose images the nodes of their standby copies load at the same time. */
export const CONCURRENT_IMAGE_PRELOADS_MAX = 2;

/** Time for the node of a standby copy to load the images of one volume. */
export const STANDBY_IMAGE_MS_MAX = 1_800_000;

/**
 * Standby copies of one node that can be taken at the same instant. Beyond that, a deployment takes
 * its points one after the other.
 */
export const COORDINATED_COPIES_PER_NODE_MAX = 16;

/** Restores of a volume for which the state records the origin of the replaced data. */
export const ASIDES_RECORDED_MAX = 20;
