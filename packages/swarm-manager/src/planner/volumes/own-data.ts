// A replica of a stack has data of its own: anonymous volumes, the `VOLUME`s of its image, and
// writable paths of the host.
import type { KeptVolume, Service, Task, TaskSpec, View, Volume } from "@waggle/swarm-state";
import {
  hostPathsOf,
  pathOfPin,
  PIN_VOLUMES_LABEL,
  SHARE_VOLUMES_LABEL,
  STACK_LABEL,
  type VolumeUser,
} from "@waggle/swarm-state/internal";
import type { ReplicaName } from "../replicas.ts";

type WithSpec = Pick<Service, "spec">;

/**
 * Whether the replicas of the service stay with their own data. Services of Docker's API do not, as
 * in Docker Swarm.
 */
export function keepsOwnData(view: View, service: WithSpec | undefined): boolean {
  const { [STACK_LABEL]: stack, [PIN_VOLUMES_LABEL]: pins } = service?.spec.labels ?? {};
  return stack !== undefined && pins !== "false" && view.byName("stack", stack) !== undefined;
}

/** The value of `Task.keptVolumes` for a new task. Each task of a job begins with empty volumes. */
export function keptVolumesFor(
  view: View,
  service: Pick<Service, "id" | "spec">,
  { slot, nodeId, spec }: ReplicaName & { readonly spec: TaskSpec },
): readonly KeptVolume[] | undefined {
  if (service.spec.mode.type.endsWith("job") || !keepsOwnData(view, service)) return undefined;
  const names = new Map<string, string>();
  for (const { name, replica } of ownVolumesOf(view, service.spec.name, slot)) {
    names.set(replica?.target ?? "", name);
  }
  // A pin follows the report of a task a moment later, and global services have none.
  const earlier = [...view.tasksOfReplica({ serviceId: service.id, slot, nodeId })];
  for (const { status } of earlier.sort((a, b) => a.createdAtMs - b.createdAtMs)) {
    for (const { name, target } of status.volumes ?? []) names.set(target, name);
  }
  for (const { type, source, target } of spec.container.mounts ?? []) {
    if (type !== "volume" || source !== "") names.delete(target.replace(/(?<=.)\/+$/, ""));
  }
  return Array.from(names, ([target, name]) => ({ name, target }));
}

/** The pinned volumes of a replica, oldest first. */
export function ownVolumesOf(view: View, service: string, slot: number): Volume[] {
  return [...view.listBy("volume", "replica", `${service}.${slot}`)]
    .filter(({ name }) => pathOfPin(name) === undefined)
    .sort((a, b) => a.createdAtMs - b.createdAtMs);
}

/** Whether the task's replica has data that no other replica has. */
export function hasOwnData(task: VolumeUser): boolean {
  return task.keptVolumes !== undefined && task.keptVolumes.length + hostPathsOf(task).length > 0;
}

/**
 * Whether the task must stop before its successor starts, in any update order: both would write to
 * one volume.
 */
export function mustStopFirst(view: View, service: Service, { status }: Task): boolean {
  if (status.volumes === undefined || service.spec.labels[SHARE_VOLUMES_LABEL] === "true") {
    return false;
  }
  return keepsOwnData(view, service);
}
