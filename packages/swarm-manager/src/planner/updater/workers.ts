// A worker, such as a scheduler, accepts no connections. So a new task beside its old one saves no
// request, and does its work twice.
import type { Service, Task, UpdateConfig, View } from "@waggle/swarm-state";
import { INFERRED_ORDER_LABEL } from "@waggle/swarm-state/internal";
import { mayStillRun } from "../task-predicates.ts";
import { updateConfigOf } from "./update-progress.ts";

/** Whether the service is a single replica, and nobody has chosen its update order. */
export function infersOrder(service: Service): boolean {
  const { labels, mode } = service.spec;
  const isSingle = mode.type !== "replicated" || mode.replicas <= 1;
  return isSingle && labels[INFERRED_ORDER_LABEL] === updateConfigOf(service).order;
}

/** The order in which these tasks of one replica are replaced. */
export function orderOf(
  view: View,
  service: Service,
  tasks: readonly Task[],
): UpdateConfig["order"] {
  const observed = infersOrder(service)
    ? tasks.flatMap((task) => (mayStillRun(view, task) ? (task.status.listens ?? []) : []))
    : [];
  if (observed.length === 0) return updateConfigOf(service).order;
  return observed.includes(true) ? "start-first" : "stop-first";
}
