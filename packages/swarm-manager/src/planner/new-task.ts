import {
  annotationsOf,
  type DesiredState,
  type ObjectDraft,
  type Service,
  type Task,
  type TaskOrigin,
  type View,
} from "@waggle/swarm-state";
import { taskSpecOf } from "../rules/schedules/task-spec.ts";
import { ifStorable } from "./causes.ts";
import type { ReplicaName } from "./replicas.ts";
import { hostPortsForTask, startsInTwoSteps } from "./task-facts.ts";
import { keptVolumesFor } from "./volumes/own-data.ts";

/** Options of {@link newTask}. */
export interface NewTaskOptions {
  readonly id: string;
  readonly replica: ReplicaName;
  readonly desiredState: DesiredState;
  readonly startAfterMs: number | undefined;
  readonly nowMs: number;
  /** The value of `Task.restarts`. */
  readonly restarts?: number | undefined;
  /** Copies the spec of this task. Default: the current spec of the service. */
  readonly like?: Task | undefined;
  readonly movedFrom?: TaskOrigin | undefined;
}

/** Creates the first version of a task, in state `new`. Only tasks of global services have a node already. */
export function newTask(view: View, service: Service, options: NewTaskOptions): ObjectDraft<Task> {
  const { id, replica, desiredState, startAfterMs, nowMs, like, movedFrom } = options;
  const spec = like?.spec ?? taskSpecOf(service);
  const keptVolumes = keptVolumesFor(view, service, { ...replica, spec });
  return {
    kind: "task",
    id,
    serviceId: service.id,
    service: annotationsOf(service.spec),
    slot: replica.slot,
    nodeId: replica.nodeId,
    spec,
    specVersion: like?.specVersion ?? service.specVersion,
    status: {
      state: "new",
      timestampMs: nowMs,
      appliedAtMs: nowMs,
      message: "created",
      error: "",
      container: undefined,
    },
    desiredState: startsInTwoSteps(view, service) ? "ready" : desiredState,
    startAfterMs,
    restarts: options.restarts,
    jobIteration: service.jobStatus?.iteration,
    hostPorts: like === undefined ? hostPortsForTask(view, service) : like.hostPorts,
    ...(keptVolumes && { keptVolumes }),
    ...(movedFrom && { movedFrom: ifStorable(view, movedFrom) }),
  };
}
