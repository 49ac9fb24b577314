// With the order stop-first, the new task of a Compose service is prepared while the old one still
// runs. So the node has the image and the bundles before the downtime begins, and an image that
// cannot be fetched stops nothing. Such a task is a successor.
import type { Service, Task, View } from "@waggle/swarm-state";
import { followsCompose } from "@waggle/swarm-state/internal";
import { mayStillRun } from "./task-predicates.ts";
import { orderOf } from "./updater/workers.ts";
import { mustStopFirst } from "./volumes/own-data.ts";

/** Whether the old tasks of a replica must stop before its new one starts. */
export function stopsFirst(view: View, service: Service, tasks: readonly Task[]): boolean {
  return (
    orderOf(view, service, tasks) === "stop-first" ||
    tasks.some((task) => mustStopFirst(view, service, task))
  );
}

/** Whether an update with the order stop-first creates successors. */
export function preparesFirst(service: Service): boolean {
  return followsCompose(service.spec);
}

/** The running task whose place this one will take, if it is a successor. */
export function predecessorOf(view: View, task: Task): Task | undefined {
  if (task.desiredState !== "ready") return undefined;
  const tasks = [...view.tasksOfReplica(task)];
  const old = tasks.find(
    (other) =>
      other.desiredState === "running" &&
      other.status.state === "running" &&
      mayStillRun(view, other),
  );
  const service = old && view.get("service", task.serviceId);
  return service !== undefined && stopsFirst(view, service, tasks) ? old : undefined;
}
