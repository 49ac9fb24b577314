/**
 * How long a demotion waits until most other managers have an artifact. After that, one copy is
 * enough.
 */
export const DEMOTION_WAIT_MS = 600_000;

/**
 * How long a deployment waits for the node of a task that may run only once, before it starts
 * another task.
 */
export const LOST_TASK_WAIT_MS = 30_000;

/**
 * For this time after an outage, a failure may still be its effect: a database replays its log, or
 * a client's connection times out.
 */
export const OUTAGE_AFTERMATH_MS = 120_000;

/**
 * If machines or their Engines interrupt this many tasks of one replica, that is a problem: the
 * task may be the cause.
 */
export const SUSPICIOUS_INTERRUPTIONS = 3;

/** The first port for services that publish one without a number, as in Docker. */
export const CHOSEN_PORT_MIN = 30_000;

/** The last such port. */
export const CHOSEN_PORT_MAX = 32_767;

/**
 * Services and jobs of a swarm. A request that would add more is refused, before a runaway script
 * exhausts the memory of all managers at once. One-off commands still run.
 */
export const SERVICES_MAX = 20_000;

/** Stacks with revisions in a swarm. The first deployment of another one is refused. */
export const STACKS_MAX = 5_000;

/** Routes of a swarm. A service that would add more is refused. */
export const ROUTES_MAX = 5_000;

/** Routes of one host name. Nodes get them as one item. */
export const ROUTES_PER_HOST_MAX = 100;

/** Subnets of trusted proxies. Nodes get them with each host name. */
export const TRUSTED_SUBNETS_MAX = 100;

/** Bytes of a secret that a route uses: about 200 passwords, or a chain of eight certificates. */
export const ROUTE_SECRET_BYTES_MAX = 16_384;

/** Names of nodes in one sentence. The others are counted. */
export const NAMED_NODES_MAX = 3;

/** Characters of a task's error in a finding. */
export const SHOWN_ERROR_CHARS_MAX = 500;

/** Volumes or waiting tasks that a response names. */
export const NAMED_VOLUMES_MAX = 10;

/** The shortest time between two standby copies that a service can ask for. */
export const STANDBY_EVERY_MS_MIN = 2_000;

/** The longest such time. */
export const STANDBY_EVERY_MS_MAX: number = 7 * 86_400_000;

/** The shortest pause for a standby copy that a service can allow. */
export const STANDBY_PAUSE_MS_MIN = 100;

/** The longest such pause. */
export const STANDBY_PAUSE_MS_MAX = 300_000;

/**
 * Two copies whose last changes are closer than this count as equally new. A copy through an Engine
 * keeps only whole seconds.
 */
export const SAME_CHANGE_MS = 1_000;

/** The shortest time for which a service can keep recovery points. */
export const STANDBY_KEEP_MS_MIN = 60_000;

/** The longest time for which a service can keep recovery points. */
export const STANDBY_KEEP_MS_MAX: number = 366 * 86_400_000;

/** How long a standby copy stays after no service wants it any more. */
export const STANDBY_UNWANTED_MS: number = 7 * 86_400_000;

/** The lowest default for the age of the copy in an automatic failover. */
export const FAILOVER_AGE_MS_MIN = 300_000;

/** After an automatic failover, there is no other for this time, unless a user has seen to it. */
export const FAILOVER_PAUSE_MS = 86_400_000;
