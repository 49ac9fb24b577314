// Stand-ins are the tasks that would start after a failover. They are never stored.
import type { Node, Task, View, Volume } from "@waggle/swarm-state";
import { isOneOff, replicaKey } from "@waggle/swarm-state/internal";
import { byAge } from "../replicas.ts";
import { hasCompleted } from "../restart-policy.ts";
import { hostPortsOf } from "../task-predicates.ts";
import { consumersOf } from "../volumes/pins.ts";

/** The newest task of each replica that should keep running. */
export function serversAmong(view: View, tasks: Iterable<Task>): Task[] {
  const wanted = [...tasks].filter(
    ({ desiredState, service, serviceId }) =>
      desiredState !== "remove" &&
      !isOneOff(service) &&
      view.get("service", serviceId)?.spec.mode.type === "replicated",
  );
  const newest = new Map(wanted.sort(byAge).map((task) => [replicaKey(task), task]));
  return [...newest.values()].filter((task) => !hasCompleted(task));
}

/** The newest task of each replica that should keep running with one of these volumes. */
export function serversOf(view: View, volumes: readonly Volume[]): Task[] {
  const tasks = volumes.flatMap(({ name }) => consumersOf(view, name));
  // A replica may have stopped mounting the volume.
  const isNewest = (task: Task): boolean =>
    serversAmong(view, view.tasksOfReplica(task))[0] === task;
  return serversAmong(view, tasks).filter(isNewest);
}

/** The next task of the replica, as it would be assigned to the node. */
export function standInFor(view: View, task: Task, node: Node): Task {
  const service = view.get("service", task.serviceId);
  const spec = service?.spec.task ?? task.spec;
  return {
    ...task,
    spec,
    nodeId: node.id,
    desiredState: "running",
    status: { ...task.status, state: "assigned" },
    hostPorts: service && hostPortsOf(service.spec),
    genericResources: spec.reservations.generic,
  };
}
