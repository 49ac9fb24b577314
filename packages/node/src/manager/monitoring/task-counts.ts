import { type Change, type SwarmStore, type Task, type TaskState } from "@waggle/swarm-state";
import { wasInterrupted } from "@waggle/swarm-state/internal";

/** The tasks of one service. */
export interface ServiceCounts {
  /** Stored tasks by their observed state. */
  readonly states: Partial<Record<TaskState, number>>;
  /** Tasks that should run now or soon. */
  wanted: number;
  /**
   * Tasks that run and should. A task of a failed node keeps its state, but is no longer wanted.
   */
  running: number;
  /**
   * Tasks that failed or were rejected since this manager started, except by a stop of their
   * machine or Engine.
   */
  failures: number;
}

/**
 * Counts the tasks of each service as the state changes. The map has the services that exist, by
 * id.
 */
export function countTasks(
  store: Pick<SwarmStore, "view" | "subscribe">,
): ReadonlyMap<string, Readonly<ServiceCounts>> {
  const services = new Map<string, ServiceCounts>();
  const add = (task: Task, by: number): void => {
    const counts = services.get(task.serviceId);
    if (counts === undefined) return;
    const { desiredState, status } = task;
    counts.states[status.state] = (counts.states[status.state] ?? 0) + by;
    if (desiredState === "running" || desiredState === "ready") counts.wanted += by;
    if (desiredState === "running" && status.state === "running") counts.running += by;
  };
  const apply = (change: Change): void => {
    const { type, object } = change;
    if (object.kind === "service" && type === "create") services.set(object.id, noTasks());
    if (object.kind === "service" && type === "delete") services.delete(object.id);
    if (object.kind !== "task") return;
    add(object, type === "delete" ? -1 : 1);
    if (change.type !== "update" || change.previous?.kind !== "task") return;
    add(change.previous, -1);
    const counts = services.get(object.serviceId);
    if (counts !== undefined && hasFailed(object) && !hasFailed(change.previous)) {
      counts.failures += 1;
    }
  };
  const countAll = (): void => {
    const before = new Map(services);
    services.clear();
    for (const { id } of store.view().list("service")) {
      services.set(id, { ...noTasks(), failures: before.get(id)?.failures ?? 0 });
    }
    for (const task of store.view().list("task")) add(task, 1);
  };
  countAll();
  store.subscribe(({ changes, restored }) => {
    if (restored) countAll();
    for (const change of changes) apply(change);
  });
  return services;
}

function noTasks(): ServiceCounts {
  return { states: {}, wanted: 0, running: 0, failures: 0 };
}

function hasFailed({ status }: Task): boolean {
  if (wasInterrupted({ status })) return false;
  return status.state === "failed" || status.state === "rejected";
}
