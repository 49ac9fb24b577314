import type { Service, Task, View } from "@waggle/swarm-state";
import { mayComplete } from "@waggle/swarm-state/internal";
import { addCount } from "../internal/maps.ts";
import { groupReplicas, isInCurrentRun, isResult } from "../planner/replicas.ts";
import { isLive } from "../planner/task-predicates.ts";
import type { ServiceView } from "./api.ts";

/** Adds the task counts to a service. For a job, only the tasks of its current run count. */
export function serviceView(view: View, service: Service): ServiceView {
  return withCounts(view, service, tasksOnDownNodes(view, [service]));
}

/** As {@link serviceView}, for several services. */
export function serviceViews(view: View, services: readonly Service[]): readonly ServiceView[] {
  const unreachable = tasksOnDownNodes(view, services);
  return services.map((service) => withCounts(view, service, unreachable));
}

function withCounts(
  view: View,
  service: Service,
  unreachable: ReadonlyMap<string, number>,
): ServiceView {
  const running = view.countBy("task", "running", service.id);
  return {
    service,
    runningTasks: running - (unreachable.get(service.id) ?? 0),
    ...progressOf(view, service),
  };
}

/** How many tasks of each service are reported as running by nodes that are down now. */
function tasksOnDownNodes(view: View, services: readonly Service[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const tasks of shorterLists(view, services)) {
    for (const { serviceId, nodeId, status } of tasks) {
      if (status.state === "running" && view.get("node", nodeId)?.status.state === "down") {
        addCount(counts, serviceId, 1);
      }
    }
  }
  return counts;
}

/**
 * The tasks of the nodes that are down, or the running tasks of the services if these are fewer.
 */
function shorterLists(view: View, services: readonly Service[]): readonly Iterable<Task>[] {
  if (view.countBy("node", "state", "down") === 0) return [];
  let budget = services.reduce((sum, { id }) => sum + view.countBy("task", "running", id), 0);
  const ofNodes: Iterable<Task>[] = [];
  for (const node of view.listBy("node", "state", "down")) {
    budget -= 1 + view.countBy("task", "node", node.id);
    if (budget < 0) return services.map(({ id }) => view.listBy("task", "running", id));
    ofNodes.push(view.tasksOfNode(node.id));
  }
  return ofNodes;
}

/**
 * Counts desired and completed tasks. Reads the tasks only where the spec does not have their
 * number: for global services and for jobs.
 */
function progressOf(view: View, service: Service): Omit<ServiceView, "service" | "runningTasks"> {
  const { mode } = service.spec;
  if (mode.type === "replicated") {
    return {
      desiredTasks: mode.replicas,
      completedTasks: completedSetUps(view, service, mode.replicas),
    };
  }
  const nodes = new Set<string>();
  const completed = new Set<string | number>();
  const ended = new Map<string | number, Task>();
  for (const task of view.tasksOfService(service.id)) {
    if (!isInCurrentRun(service, task)) continue;
    const replica = task.slot === 0 ? task.nodeId : task.slot;
    if (isResult(service, task)) completed.add(replica);
    // The orchestrator has created a task for each node that should have one.
    else if (isLive(task)) nodes.add(task.nodeId);
    else if (task.desiredState === "shutdown") ended.set(replica, task);
  }
  for (const replica of completed) ended.delete(replica);
  const replicas = mode.type === "replicated-job" ? mode.totalCompletions : ended.size;
  const isOver = nodes.size === 0 && completed.size + ended.size >= replicas;
  return {
    desiredTasks: mode.type === "replicated-job" ? mode.maxConcurrent : nodes.size,
    completedTasks: completed.size,
    failedTask: mode.type !== "global" && isOver ? [...ended.values()].at(-1) : undefined,
  };
}

/** Counts the replicas of a one-time setup service (one without `restart`) that have completed. */
function completedSetUps(view: View, service: Service, replicas: number): number {
  if (!mayComplete(service.spec) || view.countBy("task", "running", service.id) >= replicas) {
    return 0;
  }
  const all = groupReplicas(service, view.tasksOfService(service.id));
  return all.filter(({ finished }) => finished?.status.state === "complete").length;
}
