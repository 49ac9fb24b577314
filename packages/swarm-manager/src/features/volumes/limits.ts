/** Moves and imports of volumes at the same time. Further ones are refused. */
export const MOVES_MAX = 8;

/** An attempt to move a volume ends if a node makes no progress for this time. The target may need long to sync its disk. */
export const MOVE_SILENCE_MS = 180_000;

/** Pause between two attempts to move a volume. */
export const MOVE_RETRY_MS = 3_000;

/** A move is given up if its attempts have failed for this time. The volume then stays where it was. */
export const MOVE_GIVE_UP_MS = 300_000;

/** How often the progress of a move is stored. */
export const MOVE_PROGRESS_MS = 1_000;

/** How often a move checks whether the tasks have stopped. */
export const MOVE_STOP_CHECK_MS = 100;

/** Characters of an error that a volume keeps. */
export const MOVE_ERROR_CHARS_MAX = 1_000;

/** Nodes with an old copy that a volume remembers. */
export const FORMER_NODES_MAX = 10;

/** A node that does not say within this time what a volume or path contains counts as one that cannot be asked. */
export const ASK_MS_MAX = 4_000;

/** Questions to nodes at the same time. */
export const ASKS_AT_ONCE_MAX = 32;

/** After this time, a plan or a list asks no further node. */
export const ASKING_MS_MAX = 4_000;

/** Time for a node to delete a volume. */
export const REMOVAL_MS_MAX = 300_000;

/** Replicas of one service whose data a plan looks at. The scheduler keeps all of them with their data. */
export const PLANNED_REPLICAS_MAX = 20;
