/** Nodes whose paths are checked in one round, besides the suspected ones. */
export const PATH_NODES_PER_ROUND = 4;

/** Nodes that one round looks up to find those with a path in use. */
export const PATH_LOOKUPS_MAX = 256;

/** Paths that a node suspects or reports at the same time. Each is checked in every round. */
export const PATH_SUSPECTS_MAX = 8;

/** The probes of an overlay path are sent once before each of these waits. */
export const PATH_PROBE_WAITS_MS: readonly number[] = [200, 400, 900];

/** Diagnoses of other nodes that a node serves at the same time. */
export const PATH_DIAGNOSES_SERVED_MAX = 4;
