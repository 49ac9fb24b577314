import type { Service, Task, View } from "@waggle/swarm-state";
import { groupBy, replicaKey } from "@waggle/swarm-state/internal";
import { isFinished } from "./restart-policy.ts";
import { isLive } from "./task-predicates.ts";

/** Identifies a replica within its service: by slot, or in a global service (slot 0) by node. */
export interface ReplicaName {
  readonly slot: number;
  /** Empty unless `slot` is 0. */
  readonly nodeId: string;
}

/** A replica with all of its tasks, including ended ones. */
export interface Replica extends ReplicaName {
  /** Oldest first. */
  readonly tasks: readonly Task[];
  /** Tasks that should run now or soon. Of a job, only tasks of its current run. */
  readonly live: readonly Task[];
  /** Tasks of earlier runs of a job that must be stopped. */
  readonly outdated: readonly Task[];
  /**
   * The last task, if none is live and the restart policy does not allow another one. The replica
   * then needs no new task.
   */
  readonly finished: Task | undefined;
}

/** Groups a service's tasks by replica. */
export function groupReplicas(service: Service, tasks: Iterable<Task>): Replica[] {
  const groups = groupBy(tasks, keyInService);
  return Array.from(groups.values(), (group) => toReplica(service, replicaOf(group[0]), group));
}

/** Creates a replica from its name and its tasks, if any. */
export function toReplica(
  service: Service,
  { slot, nodeId }: ReplicaName,
  tasks: readonly Task[],
): Replica {
  const sorted = tasks.length > 1 ? tasks.toSorted(byAge) : tasks;
  const all = sorted.every(isLive) ? sorted : sorted.filter(isLive);
  const isCurrent = (task: Task): boolean => isInCurrentRun(service, task);
  const live = all.every(isCurrent) ? all : all.filter(isCurrent);
  return {
    slot,
    nodeId,
    tasks: sorted,
    live,
    outdated: live === all ? [] : all.filter((task) => !isCurrent(task)),
    finished: live.length > 0 ? undefined : finishedTask(service, sorted),
  };
}

/** The replica with all of its tasks in the state. */
export function readReplica(view: View, service: Service, name: ReplicaName): Replica {
  return toReplica(service, name, [...view.tasksOfReplica({ serviceId: service.id, ...name })]);
}

/** Whether the task does not belong to an earlier run of a job. Always true for other services. */
export function isInCurrentRun({ jobStatus }: Service, { jobIteration }: Task): boolean {
  return jobIteration === jobStatus?.iteration;
}

/** Whether the task completed in the current run of a job. Its replica then needs no other task. */
export function isResult(service: Service, task: Task): boolean {
  return (
    task.jobIteration !== undefined &&
    task.status.state === "complete" &&
    isInCurrentRun(service, task)
  );
}

/** The replica of a task. */
export function replicaOf({ slot, nodeId }: Task): ReplicaName {
  return { slot, nodeId: slot === 0 ? nodeId : "" };
}

/** Identifies a replica within its service: the slot, or in a global service the id of the node. */
export function keyInService({ slot, nodeId }: ReplicaName): number | string {
  return slot === 0 ? nodeId : slot;
}

/** Whether the replica needs no new task. */
export function isPresent(replica: Replica): boolean {
  return replica.live.length > 0 || replica.finished !== undefined;
}

function finishedTask(service: Service, tasks: readonly Task[]): Task | undefined {
  const result = tasks.find((task) => isResult(service, task));
  if (result !== undefined) return result;
  const newest = tasks.findLast(
    (task) => task.desiredState !== "remove" && isInCurrentRun(service, task),
  );
  return newest !== undefined && isFinished(newest, tasks) ? newest : undefined;
}

/** Oldest first. At the same age, live tasks count as newer. */
export function byAge(a: Task, b: Task): number {
  if (a.createdAtMs !== b.createdAtMs) return a.createdAtMs - b.createdAtMs;
  const liveness = Number(isLive(a)) - Number(isLive(b));
  if (liveness !== 0) return liveness;
  return a.id < b.id ? -1 : 1;
}

/** Group name for changes to one replica. */
export function replicaGroup(serviceId: string, replica: ReplicaName): string {
  return replicaKey({ serviceId, ...replica });
}

/** For messages: `slot 3` or `node ID`. */
export function describeReplica({ slot, nodeId }: ReplicaName): string {
  return slot === 0 ? `node ${nodeId}` : `slot ${slot}`;
}
