// The first two are Docker Swarm's own labels, so that other tools understand them.

export const TASK_LABEL = "com.docker.swarm.task.id";
export const NODE_LABEL = "com.docker.swarm.node.id";
export const NETWORK_LABEL = "waggle.network.id";

/**
 * With the value `engine`, a task that mounts the Engine's socket gets the Engine there, not the
 * node's API.
 */
export const SOCKET_LABEL = "waggle.docker-socket";
/** The servers of `docker run --dns`, separated by commas. */
export const DNS_LABEL = "waggle.dns";

/** Marks the volume of a copy store. Its value is `temporary` or `standby`. */
export const STORE_LABEL = "waggle.volume-store";

/** Label of a standby copy's volume: the comma-separated names of the copied volumes. */
export const STORED_VOLUMES_LABEL = "waggle.volume-store.of";

/**
 * Marks the temporary copy store of an export, which lasts only while that export holds it. Its
 * value is the comma-separated move ids of the staging volumes that are unpacked from it.
 */
export const HELD_STAGES_LABEL = "waggle.volume-store.stages";

/**
 * On a container, followed by the target of a bind mount. Its value is Docker's option `z` or `Z`
 * for that mount.
 */
export const RELABEL_LABEL = "waggle.relabel.";
