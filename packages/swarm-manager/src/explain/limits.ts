/** Findings in one explanation or preview. Problems come first. */
export const FINDINGS_MAX = 20;

/** Objects that a finding refers to. */
export const RELATED_OBJECTS_MAX = 10;

/** Different reasons for which nodes are listed in one finding. */
export const OBSTACLES_MAX = 10;

/** Started, stopped and pending tasks that a preview lists, each. All of them are counted. */
export const PREVIEWED_TASKS_MAX = 1_000;

/** Tasks that one preview creates or changes in memory. After that it ends as incomplete. */
export const SIMULATED_TASKS_MAX = 50_000;

/** Time for one preview. After that it ends as incomplete. */
export const PREVIEW_MS_MAX = 20_000;

/** Problems of one service in the explanation of its stack. */
export const PROBLEMS_PER_SERVICE_MAX = 3;

/** An expiring root certificate is reported when each of these numbers of days is left. */
export const ROOT_WARNING_DAYS: readonly number[] = [180, 30, 7];

/** The tasks that a node accepts: `TASKS_MAX` of `@waggle/swarm-agent`. */
export const NODE_TASKS_MAX = 10_000;

/** The networks that a node can join: `NETWORKS_MAX` of `@waggle/host-network`. */
export const NODE_NETWORKS_MAX = 1_000;
