/** Moves and imports of volumes at the same time. Further ones are refused. */
export const MOVES_MAX = 8;

/**
 * An attempt to move a volume ends if a node makes no progress for this time. The target may need
 * long to sync its disk.
 */
export const MOVE_STALL_TIMEOUT_MS = 180_000;

/** Pause between two attempts to move a volume. */
export const MOVE_RETRY_MS = 3_000;

/**
 * A move is given up if its attempts have failed for this time. The volume then stays where it was.
 */
export const MOVE_GIVE_UP_MS = 300_000;

/** How often the progress of a move is stored. */
export const MOVE_PROGRESS_MS = 1_000;

/** Characters of an error that a volume keeps. */
export const MOVE_ERROR_CHARS_MAX = 1_000;

/** Nodes with an old copy that a volume remembers. */
export const FORMER_NODES_MAX = 10;

/** Timeout for a node to measure a volume or path. After it, the content counts as unknown. */
export const MEASURE_TIMEOUT_MS = 4_000;

/** The maximum number of concurrent measurement requests to nodes. */
export const CONCURRENT_MEASUREMENTS_MAX = 32;

/** After this time, a plan or a list queries no further node. */
export const MEASURE_BUDGET_MS = 4_000;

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

/** A pre-copy round that sends fewer bytes has converged, so the move stops the tasks. */
export const PRECOPY_CONVERGED_BYTES = 1_048_576;

/** Standby copies that one node sends at the same time. */
export const CONCURRENT_STANDBY_COPIES_MAX = 4;

/** A standby copy ends if a node makes no progress for this time, beyond the longest pause. */
export const STANDBY_STALL_TIMEOUT_MS = 60_000;

/** Timeout for a query to a node about a standby. */
export const STANDBY_QUERY_TIMEOUT_MS = 20_000;

/** How often the leader checks that the copy store of a standby exists. */
export const STANDBY_CHECK_MS = 60_000;

/** How often a standby copy compares all files on both nodes. */
export const STANDBY_COMPARE_MS = 86_400_000;

/**
 * The first delay after a standby copy has not reached a node, unless copies are wanted more often.
 */
export const STANDBY_RETRY_MS = 10_000;

/** The first delay after a standby copy has failed, and may have paused tasks. It then doubles. */
export const STANDBY_BACKOFF_MS_MIN = 30_000;

/** The longest such delay, unless copies are wanted less often. */
export const STANDBY_BACKOFF_MS_MAX = 900_000;

/**
 * The node of a standby is replaced when it has not responded for this time. A reboot takes less.
 */
export const STANDBY_REPLACE_MS = 180_000;

/** Nodes that the leader asks in one search for the node of a standby. */
export const STANDBY_CANDIDATES_MAX = 10;

/** Entries in each of a volume's lists of leftovers, retired stores and old copies to mark. */
export const LEFTOVERS_MAX = 20;

/** How often the progress of a copy store's transfer is stored. */
export const TRANSFER_PROGRESS_MS = 5_000;

/** The longest delay after the transfer of a copy store has failed. */
export const TRANSFER_BACKOFF_MS_MAX = 300_000;

/**
 * How long a copy store stays after its transfer. A request that was listing its points has begun
 * its restore by then.
 */
export const TRANSFER_GRACE_MS = 10_000;

/** How long an export may pause containers, unless the request or their services set that. */
export const EXPORT_PAUSE_MS = 5_000;

/** Nodes on which an export tries to make its temporary copy. */
export const EXPORT_NODES_MAX = 4;

/** Volumes for whose copies the leader scans all nodes concurrently, after a recovery. */
export const CONCURRENT_COPY_SCANS_MAX = 4;

/** Delay before the scan is retried, if a node that is not down has not responded. */
export const COPY_SCAN_RETRY_MS = 3_000;

/**
 * Delay between scans for a volume that awaits a user's choice. Each scan makes a node visit all
 * files.
 */
export const COPY_SCAN_INTERVAL_MS = 60_000;

/** Copies, and unresponsive nodes, that the scan of a volume records. */
export const COPY_SCAN_NODES_MAX = 20;

/** Timeout for a node to list the recovery points in a copy store. */
export const HISTORY_QUERY_TIMEOUT_MS = 8_000;

/** Time for the leader to begin a restore or a failover, which first asks the nodes. */
export const RESTORE_REQUEST_TIMEOUT_MS = 20_000;

/** Volumes whose images the nodes of their standby copies load at the same time. */
export const CONCURRENT_IMAGE_PRELOADS_MAX = 2;

/** Time for the node of a standby copy to load the images of one volume. */
export const STANDBY_IMAGE_MS_MAX = 1_800_000;

/**
 * How often that node is asked again to load the same images. For a tag without a digest, it asks
 * the registry each time.
 */
export const IMAGE_PRELOAD_INTERVAL_MS = 3_600_000;

/**
 * Standby copies of one node that can be taken at the same instant. Beyond that, a deployment takes
 * its points one after the other.
 */
export const COORDINATED_COPIES_PER_NODE_MAX = 16;

/** Restores of a volume for which the state records the origin of the replaced data. */
export const ASIDES_RECORDED_MAX = 20;
