/** Time without a message after which a manager counts as stopped. It sends one every second. */
export const SILENCE_MS_MAX = 5_000;
/** Time without a leader after which the page looks for a manager that has one. */
export const LEADERLESS_MS_MAX = 5_000;
/** Tasks whose moves are animated at the same time. Others just appear. */
export const MOVES_ANIMATED_MAX = 120;
/**
 * Nodes and tasks up to which tasks are drawn with their names. Larger swarms get small squares.
 */
export const NAMED_NODES_MAX = 24;
export const NAMED_TASKS_MAX = 240;
/** Tasks drawn per node. Further tasks are shown as a count. */
export const TILES_PER_NODE_MAX = 2_000;
/** Services that are listed beside the nodes. The rest is on the page of the services. */
export const LEGEND_SERVICES_MAX = 24;
/** Stacks that are shown at first. A button shows more. */
export const STACK_CARDS = 24;
/** Services and routes on the card of a stack. The rest is on its page. */
export const CARD_SERVICES_MAX = 6;
export const CARD_ROUTES_MAX = 3;
/** Changes that are listed for a revision at first. The rest can be unfolded. */
export const REVISION_CHANGES = 4;
/** Rows of a table, or lines of a preview, that are shown at first. A button shows more. */
export const TABLE_ROWS = 50;
/** Ended tasks that are kept per service. The oldest is dropped. */
export const ENDED_TASKS_MAX = 200;
/** Entries in the list of recent changes. The oldest is dropped. */
export const ACTIVITY_MAX = 12;
/**
 * Task entries in the list of recent changes. The limit keeps a node failure visible while its
 * tasks move.
 */
export const TASK_ACTIVITY_MAX = 6;
/** Lines of a log that are kept and searched. The oldest is dropped. */
export const LOG_LINES_MAX = 10_000;
/** Lines of a log that are drawn, and that are read when it is opened. */
export const LOG_LINES_SHOWN = 500;
/** Lines of output that are shown with the failure of a task. */
export const LAST_OUTPUT_LINES = 10;
/** Characters of a line of a log. The rest is omitted. */
export const LOG_LINE_LENGTH_MAX = 4_000;
/** How often the page reads what changes without an event, such as the use of memory. */
export const REFRESH_MS = 5_000;
/** Share of a disk below which its free space is marked as low. */
export const LOW_DISK_SHARE = 0.1;
/** Nodes listed in a notice. Further nodes are shown as a count. */
export const NOTICE_NODES_MAX = 3;
