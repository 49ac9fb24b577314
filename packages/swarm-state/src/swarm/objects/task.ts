import { list, optional, record, shared } from "../../helpers/schema/composites.ts";
import { flag, integer, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { LIST_ITEMS_MAX } from "../limits.ts";
import { restartLoopSchema, stopCauseSchema, taskOriginSchema } from "./causes.ts";
import type { RestartLoop, StopCause, TaskOrigin } from "./causes.ts";
import { count, longText, objectId, shortText } from "./fields.ts";
import { type GenericResource, genericResources } from "./generic-resource.ts";
import { annotationFields, type Annotations, metaFields, type ObjectMeta } from "./meta.ts";
import { type NetworkAddress, networkAddressSchema } from "./network-address.ts";
import { type PortConfig, portSchema } from "./service.ts";
import { type TargetPort, targetPortsSchema } from "./target-ports.ts";
import { type TaskSpec, taskSpecSchema } from "./task-spec.ts";

/** All task states in order. A task only moves to later ones. */
export const TASK_STATES = [
  "new",
  "pending",
  "assigned",
  "accepted",
  "preparing",
  "ready",
  "starting",
  "running",
  "complete",
  "shutdown",
  "failed",
  "rejected",
  "remove",
  "orphaned",
] as const;

/** The observed state of a task; see {@link TASK_STATES}. */
export type TaskState = (typeof TASK_STATES)[number];

const RANKS: ReadonlyMap<string, number> = new Map(TASK_STATES.map((state, at) => [state, at]));

/** Position in {@link TASK_STATES}, for comparing states. */
export function taskStateRank(state: TaskState): number {
  return RANKS.get(state) ?? -1;
}

const RUNNING_RANK = taskStateRank("running");

/** Whether the task was observed to have ended, for any reason. */
export function hasEnded({ status }: { readonly status: Pick<TaskStatus, "state"> }): boolean {
  return taskStateRank(status.state) > RUNNING_RANK;
}

/** The container or process of a task. */
export interface ContainerStatus {
  readonly containerId: string;
  readonly pid: number;
  readonly exitCode: number | undefined;
}

/** The restarts that a node performed on its own while it could not reach a manager. */
export interface LocalRestarts {
  readonly count: number;
  /** Those of them that followed an interruption, and so use up no attempt of the policy. */
  readonly interruptions?: number | undefined;
  /** When the task ended before the last restart, by the node's clock. */
  readonly endedAtMs: number;
  /** Why it ended then. Empty if it completed. */
  readonly error: string;
}

/** A volume of one replica: an anonymous volume, or a `VOLUME` of the image. */
export interface KeptVolume {
  readonly name: string;
  /** The mount path in the container. */
  readonly target: string;
}

/**
 * Why a task is in its state. Later releases may add values.
 *
 * | reason | state | meaning |
 * | --- | --- | --- |
 * | `crowded-out` | `pending` | a node would fit, but its other tasks use a host port, or are the most replicas that it may have |
 * | `insufficient-resources` | `pending` | a node lacks CPU, memory or generic resources |
 * | `no-free-address` | `pending` | a network has no address left |
 * | `no-suitable-node` | `pending` | the nodes fail other conditions |
 * | `waits-for-writer` | `ready` | an earlier task or container can still write to the task's data |
 * | `waits-for-disk` | `preparing`, `ready`, `starting` | a disk that had data of the task is not mounted on its node |
 * | `unhealthy-start` | `starting` | it has failed all health checks so far, or the check of a route, and gets more time |
 * | `server-error-start` | `starting` | it answers one of its `workingRoutes` with a server error, and gets more time |
 * | `unavailable-start` | `starting` | the same with status 502, 503 or 504, which applications also send while they start |
 * | `paused` | `running` | its container was paused in its Docker Engine |
 * | `not-started` | `failed`, `rejected` | its command could not be started |
 * | `non-zero-exit` | `failed` | its command has ended with an exit code other than 0 |
 * | `interrupted` | `failed`, `rejected` | its machine or its Docker Engine has stopped, so the task is not at fault |
 */
export type TaskReason =
  | "crowded-out"
  | "insufficient-resources"
  | "no-free-address"
  | "no-suitable-node"
  | "waits-for-writer"
  | "waits-for-disk"
  | "unhealthy-start"
  | "server-error-start"
  | "unavailable-start"
  | "paused"
  | "not-started"
  | "non-zero-exit"
  | "interrupted";

/** The last observed state. Agents write it; before a node is assigned, managers do. */
export interface TaskStatus {
  readonly state: TaskState;
  /** When the state was observed, by the observer's clock. */
  readonly timestampMs: number;
  /** When the leader stored it, by the leader's clock. Use this one to compute ages. */
  readonly appliedAtMs: number;
  readonly message: string;
  readonly error: string;
  /**
   * A machine-readable code for `message` and `error`. Most statuses have none. Absent in data
   * from before 0.11.6.
   */
  readonly reason?: TaskReason | undefined;
  readonly container: ContainerStatus | undefined;
  /** Ports in mode `host`, with the port numbers that the node chose. */
  readonly ports?: readonly PortConfig[] | undefined;
  readonly localRestarts?: LocalRestarts | undefined;
  /** The volumes of its container that the spec does not name. Only tasks of stacks report them. */
  readonly volumes?: readonly KeptVolume[] | undefined;
  /**
   * Whether it has listened on a TCP port that other tasks can reach. Only single replicas of
   * Compose services report it, and only on nodes that can see their sockets.
   */
  readonly listens?: boolean | undefined;
}

/** The state that a task should reach. */
export type DesiredState = "ready" | "running" | "shutdown" | "remove";

/**
 * One run of a service's container or process. Managers replace a failed task by a new one. Only an
 * isolated node, which cannot reach a manager, restarts it in place.
 */
export interface Task extends ObjectMeta {
  readonly kind: "task";
  readonly serviceId: string;
  /** Copy of the service's name and labels at the task's creation. */
  readonly service: Annotations;
  /**
   * Number of the replica, from 1. 0 for tasks of a global service or job: their replica is
   * identified by the node.
   */
  readonly slot: number;
  /** Empty until the scheduler assigns a node. */
  readonly nodeId: string;
  readonly spec: TaskSpec;
  readonly specVersion: number;
  readonly status: TaskStatus;
  /** Only managers write it. */
  readonly desiredState: DesiredState;
  /**
   * When the task was first observed running, by the leader's clock. Absent in data from before
   * 0.1.0.
   */
  readonly runningSinceMs?: number | undefined;
  /**
   * How many restarts led to this task, if the restart policy limits them and has no window. Absent
   * in data from before 0.1.0: then the stored tasks of the replica are counted.
   */
  readonly restarts?: number | undefined;
  /** End of the restart delay by the leader's clock. Until then the desired state stays `ready`. */
  readonly startAfterMs: number | undefined;
  /** The task's address in each of its networks. */
  readonly addresses?: readonly NetworkAddress[] | undefined;
  /**
   * The task's networks if its node has no overlay networks. It has no addresses then, and is
   * reached through relays.
   */
  readonly relayNetworkIds?: readonly string[] | undefined;
  /**
   * The ports of the service when the task got its node. Only for processes, and with
   * `relayNetworkIds`.
   */
  readonly targetPorts?: readonly TargetPort[] | undefined;
  /** Copy of the service's ports in mode `host`, which the task's node publishes. */
  readonly hostPorts?: readonly PortConfig[] | undefined;
  /**
   * The units of the reserved generic resources that the scheduler assigned to the task, with their
   * names.
   */
  readonly genericResources?: readonly GenericResource[] | undefined;
  /**
   * Set by a rebalance: the updater replaces the task, and the scheduler chooses the node of the
   * new one.
   */
  readonly mustMove?: boolean | undefined;
  /** The run of the job that the task belongs to; see `JobStatus`. Only in jobs. */
  readonly jobIteration?: number | undefined;
  /** Why the desired state became `shutdown`. Absent if the task had ended on its own. */
  readonly stopCause?: StopCause | undefined;
  /**
   * Whether the shutdown can still be undone: the task was stopped because its node is down, but
   * its agent has not been notified. When the node returns, either the desired state becomes
   * `running` again, or this field is cleared and the task stops.
   */
  readonly mayStay?: boolean | undefined;
  /** Present if the task before it in its replica had to leave a node. */
  readonly movedFrom?: TaskOrigin | undefined;
  /**
   * Present if the task before it in its replica has ended by itself, or was stopped within such a
   * loop.
   */
  readonly restartLoop?: RestartLoop | undefined;
  /**
   * The task made a deployment fail. Until this time it keeps its output, even if its service is
   * removed.
   */
  readonly keptUntilMs?: number | undefined;
  /**
   * `Volume.sinceMs` of its required volumes. The agent rejects the task if it knows that such a
   * pin has ended.
   */
  readonly pins?: readonly { readonly name: string; readonly sinceMs: number }[] | undefined;
  /**
   * Pinned volumes that are known to have existed on the task's node. If one is missing, the agent
   * rejects the task.
   */
  readonly requiredVolumes?: readonly string[] | undefined;
  /**
   * Present if the replica reuses its anonymous volumes and those of its image's `VOLUME`
   * instructions. Lists the volumes that earlier tasks reported; the node names any new ones.
   */
  readonly keptVolumes?: readonly KeptVolume[] | undefined;
  /** Only in assignments, never in the state: the service has more than one replica. */
  readonly isOneOfMany?: boolean | undefined;
  /**
   * Only in assignments: the sources of bind mounts that the node creates as folders if they are
   * missing.
   */
  readonly newPaths?: readonly string[] | undefined;
  /**
   * Only in assignments: routes that worked before the task's deployment. The task stays `starting`
   * while it answers one of them with a server error.
   */
  readonly workingRoutes?: readonly string[] | undefined;
}

/**
 * The number of the task's replica that users see; `undefined` in global services and global jobs.
 * As in Docker, jobs count from 0 and other services from 1.
 */
export function replicaNumber({
  slot,
  jobIteration,
}: Pick<Task, "slot" | "jobIteration">): number | undefined {
  if (slot === 0) return undefined;
  return jobIteration === undefined ? slot : slot - 1;
}

/** The full name of a task: `service.slot.id`, for global services `service.node.id`. */
export function taskName(task: Task): string {
  return fullNameOf(task);
}

export function fullNameOf(
  task: Pick<Task, "id" | "service" | "slot" | "jobIteration" | "nodeId">,
): string {
  return `${task.service.name}.${replicaNumber(task) ?? task.nodeId}.${task.id}`;
}

/**
 * The desired state that users see. Tasks of jobs should complete, and those that did keep this
 * state.
 */
export function shownDesiredState({
  desiredState,
  jobIteration,
  status,
}: Task): DesiredState | "complete" {
  const shouldComplete =
    desiredState === "running" || (desiredState === "shutdown" && status.state === "complete");
  return jobIteration !== undefined && shouldComplete ? "complete" : desiredState;
}

const keptVolumes = list(record<KeptVolume>({ name: shortText, target: longText }), LIST_ITEMS_MAX);

/** Schema of {@link TaskStatus}. */
export const taskStatusSchema: Schema<TaskStatus> = record<TaskStatus>({
  state: oneOf(TASK_STATES),
  timestampMs: number(),
  appliedAtMs: number(),
  message: longText,
  error: longText,
  container: optional(
    record<ContainerStatus>({
      containerId: shortText,
      pid: integer(),
      exitCode: optional(integer()),
    }),
  ),
  // These fields need no new state version: managers that do not know them keep them unchanged.
  ports: optional(list(portSchema, LIST_ITEMS_MAX)),
  localRestarts: optional(
    record<LocalRestarts>({
      count,
      interruptions: optional(count),
      endedAtMs: number(),
      error: longText,
    }),
  ),
  volumes: optional(keptVolumes),
  listens: optional(flag),
  // Any string is valid, because a node of a later release may report one that this release does
  // not know.
  reason: optional(shortText as Schema<TaskReason>),
});

/** Schema of {@link Task}. */
export const taskSchema: Schema<Task> = record<Task>({
  ...metaFields,
  kind: oneOf(["task"]),
  serviceId: shortText,
  service: shared(record<Annotations>(annotationFields)),
  slot: count,
  nodeId: shortText,
  spec: shared(taskSpecSchema),
  specVersion: count,
  status: taskStatusSchema,
  desiredState: oneOf(["ready", "running", "shutdown", "remove"]),
  restarts: optional(count),
  // Needs no new state version: without this field, a task that ends counts as one that ended
  // immediately.
  runningSinceMs: optional(number()),
  startAfterMs: optional(number()),
  addresses: optional(list(networkAddressSchema, LIST_ITEMS_MAX)),
  relayNetworkIds: optional(list(objectId, LIST_ITEMS_MAX)),
  targetPorts: optional(targetPortsSchema),
  hostPorts: optional(list(portSchema, LIST_ITEMS_MAX)),
  mustMove: optional(flag),
  jobIteration: optional(count),
  genericResources: optional(genericResources),
  stopCause: optional(stopCauseSchema),
  mayStay: optional(flag),
  pins: optional(list(record({ name: shortText, sinceMs: number() }), LIST_ITEMS_MAX)),
  movedFrom: optional(taskOriginSchema),
  restartLoop: restartLoopSchema,
  keptUntilMs: optional(number()),
  requiredVolumes: optional(list(shortText, LIST_ITEMS_MAX)),
  keptVolumes: optional(keptVolumes),
  isOneOfMany: optional(flag),
  newPaths: optional(list(longText, LIST_ITEMS_MAX)),
  workingRoutes: optional(list(longText, LIST_ITEMS_MAX)),
});

const annotationsBySpec = new WeakMap<Annotations, Annotations>();

/**
 * The value of `Task.service` for the spec of a service. It is the same object for the same spec.
 * So the store checks, logs and keeps the labels once, not for each task.
 */
export function annotationsOf(spec: Annotations): Annotations {
  const annotations = annotationsBySpec.get(spec) ?? { name: spec.name, labels: spec.labels };
  annotationsBySpec.set(spec, annotations);
  return annotations;
}
