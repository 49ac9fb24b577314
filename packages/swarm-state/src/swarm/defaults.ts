import type { AddressPool, ClusterSpec } from "./objects/cluster.ts";
import type { ServiceSpec, UpdateConfig } from "./objects/service.ts";
import type { ContainerSpec } from "./objects/container-spec.ts";
import type { ResourceAmounts, RestartPolicy, TaskSpec } from "./objects/task-spec.ts";

/** Time between the stop signal and SIGKILL: 10 s, as in Docker. */
export const DEFAULT_STOP_GRACE_PERIOD_MS = 10_000;

/** The stop signal if neither the service nor the image names one. */
export const DEFAULT_STOP_SIGNAL = "SIGTERM";

/**
 * Default of `ClusterSpec.nodeDownMs`. Longer than an agent needs to connect to another manager.
 */
export const DEFAULT_NODE_DOWN_MS = 2_500;

/** Default of `ClusterSpec.nodeRestartMs`. */
export const DEFAULT_NODE_RESTART_MS = 60_000;

/** No limit, nothing reserved. */
export const NO_RESOURCES: ResourceAmounts = Object.freeze({ nanoCpus: 0, memoryBytes: 0 });

/**
 * Restarts a task whenever it ends, even after success, without limit. The delay of 5 s keeps a
 * task that fails immediately from using up the node's CPU.
 */
export const DEFAULT_RESTART_POLICY: RestartPolicy = Object.freeze({
  condition: "any",
  delayMs: 5_000,
  maxAttempts: 0,
  windowMs: 0,
});

/** A task spec with defaults: any node, no resource limits, a restart 5 s after each end. */
export function defaultTaskSpec(
  container: Pick<ContainerSpec, "image"> & Partial<ContainerSpec>,
): TaskSpec {
  return {
    container: {
      labels: {},
      command: [],
      args: [],
      hostname: "",
      env: [],
      dir: "",
      user: "",
      stopSignal: DEFAULT_STOP_SIGNAL,
      stopGracePeriodMs: DEFAULT_STOP_GRACE_PERIOD_MS,
      tty: false,
      init: undefined,
      readOnly: false,
      ...container,
    },
    limits: NO_RESOURCES,
    reservations: NO_RESOURCES,
    restart: DEFAULT_RESTART_POLICY,
    placement: { constraints: [], spread: [], maxReplicasPerNode: 0, platforms: [] },
    logDriver: undefined,
    forceUpdate: 0,
  };
}

/** A service spec with defaults: one replica, no published ports. */
export function defaultServiceSpec(
  spec: Pick<ServiceSpec, "name" | "task"> & Partial<ServiceSpec>,
): ServiceSpec {
  return {
    labels: {},
    mode: { type: "replicated", replicas: 1 },
    update: undefined,
    rollback: undefined,
    endpoint: undefined,
    ...spec,
  };
}

/**
 * For updates and rollbacks: one task at a time, stop the old one first, monitor the new one for
 * 5 s. Pauses at the first failure, so that a broken image cannot replace all tasks.
 */
export const DEFAULT_UPDATE_CONFIG: UpdateConfig = Object.freeze({
  parallelism: 1,
  delayMs: 0,
  failureAction: "pause",
  monitorMs: 5_000,
  maxFailureRatio: 0,
  order: "stop-first",
});

/** Name of the cluster object. */
export const DEFAULT_CLUSTER_NAME = "default";

/** Tasks kept per replica, including the current one: enough to see why earlier ones failed. */
export const DEFAULT_TASK_HISTORY_LIMIT = 5;

/**
 * Log entries between two snapshots. A manager replays at most this many at a restart, which takes
 * some seconds.
 */
export const DEFAULT_RAFT_SNAPSHOT_INTERVAL_ENTRIES = 10_000;

/**
 * Log entries kept after a snapshot, so that a follower that was briefly disconnected needs no
 * snapshot.
 */
export const DEFAULT_RAFT_TRAILING_ENTRIES = 500;

/** Validity of node certificates: 90 days, as in Docker. */
export const DEFAULT_NODE_CERTIFICATE_MS: number = 90 * 24 * 3_600_000;

/**
 * The subnets of new networks if the swarm was created without an address pool. The same as Docker
 * Swarm's.
 */
export const DEFAULT_ADDRESS_POOL: AddressPool = Object.freeze({
  subnets: ["10.0.0.0/8"],
  networkBits: 24,
});

/** The cluster settings of a new swarm. */
export function defaultClusterSpec(): ClusterSpec {
  return {
    name: DEFAULT_CLUSTER_NAME,
    labels: {},
    taskHistoryLimit: DEFAULT_TASK_HISTORY_LIMIT,
    raftSnapshotIntervalEntries: DEFAULT_RAFT_SNAPSHOT_INTERVAL_ENTRIES,
    raftTrailingEntries: DEFAULT_RAFT_TRAILING_ENTRIES,
  };
}
