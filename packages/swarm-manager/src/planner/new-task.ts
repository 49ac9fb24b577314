import type { ObjectDraft, Task, TaskOrigin, TaskState, TaskStatus } from "@waggle/swarm-state";
import { annotationsOf } from "@waggle/swarm-state/internal";
import { taskSpecOf } from "../rules/schedules/task-spec.ts";
import type { ServiceContext } from "./plan-builder.ts";
import { replicaGroup, type ReplicaName } from "./replicas.ts";
import { hostPortsForTask, startsInTwoSteps } from "./task-predicates.ts";
import { keptVolumesFor } from "./volumes/own-data.ts";

/** Options of {@link createTask}. */
export interface NewTaskOptions {
  /** Whether the task gets the desired state `ready`, and starts later. */
  readonly waits: boolean;
  readonly startAfterMs?: number | undefined;
  /** The value of `Task.restarts`. */
  readonly restarts?: number | undefined;
  /** Copies the spec of this task. Default: the current spec of the service. */
  readonly like?: Task | undefined;
  readonly movedFrom?: TaskOrigin | undefined;
  readonly restartLoop?: Task["restartLoop"];
}

/** Adds a new task to the plan. */
export function createTask(
  { view, service, newId, out }: ServiceContext,
  replica: ReplicaName,
  options: NewTaskOptions,
): ObjectDraft<Task> {
  const draft = draftTask({ view, service, newId, nowMs: out.nowMs }, replica, options);
  out.create(replicaGroup(service.id, replica), draft);
  return draft;
}

/**
 * The first version of a task, in state `new`. Only tasks of global services have a node already.
 */
export function draftTask(
  { view, service, newId, nowMs }: Omit<ServiceContext, "out"> & { readonly nowMs: number },
  replica: ReplicaName,
  { waits, startAfterMs, restarts, like, movedFrom, restartLoop }: NewTaskOptions,
): ObjectDraft<Task> {
  const spec = like?.spec ?? taskSpecOf(service);
  const keptVolumes = keptVolumesFor(view, service, { ...replica, spec });
  return {
    kind: "task",
    id: newId(),
    serviceId: service.id,
    service: annotationsOf(service.spec),
    slot: replica.slot,
    nodeId: replica.nodeId,
    spec,
    specVersion: like?.specVersion ?? service.specVersion,
    status: newStatus("new", "created", nowMs),
    desiredState: waits || startsInTwoSteps(view, service) ? "ready" : "running",
    startAfterMs,
    restarts,
    jobIteration: service.jobStatus?.iteration,
    hostPorts: like === undefined ? hostPortsForTask(service) : like.hostPorts,
    ...(keptVolumes && { keptVolumes }),
    ...(movedFrom && { movedFrom }),
    ...(restartLoop && { restartLoop }),
  };
}

/** The status of a task on which no agent has reported yet. */
export function newStatus(state: TaskState, message: string, nowMs: number): TaskStatus {
  return {
    state,
    timestampMs: nowMs,
    appliedAtMs: nowMs,
    message,
    error: "",
    container: undefined,
  };
}
