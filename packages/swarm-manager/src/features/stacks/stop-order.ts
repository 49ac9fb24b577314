// As under Compose, a service is removed when the services that depend on it have stopped. Until
// then they can reach it.
import type { Stack, View } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { STOP_WAIT_MS_MAX } from "../../planner/limits.ts";
import { isLive, mayStillRun } from "../../planner/task-predicates.ts";
import { contentOf, membersOf } from "../../rules/stack-members.ts";

/** A service that keeps another one from being removed. */
export interface Dependent {
  readonly name: string;
  /** When its tasks count as stopped, even if their nodes do not report that. */
  readonly untilMs: number;
}

/** Maps each service name to the dependent that it must outlive the longest. */
export function dependentsIn(view: View, stack: Stack): Map<string, Dependent> {
  const ends = endsOf(view, stack.name);
  const dependents = new Map<string, Dependent>();
  for (const { spec, dependsOn } of contentOf(view, stack.deployment).services) {
    const untilMs = ends.get(spec.name) ?? 0;
    for (const { service } of dependsOn) {
      if (untilMs > (dependents.get(service)?.untilMs ?? 0)) {
        dependents.set(service, { name: spec.name, untilMs });
      }
    }
  }
  return dependents;
}

/** Maps each service that exists or still has tasks to the latest time at which it stops. */
function endsOf(view: View, stack: string): Map<string, number> {
  const ends = new Map(membersOf(view, "service", stack).map(({ spec }) => [spec.name, Infinity]));
  for (const id of view.servicesOfTasks({ label: `${STACK_LABEL}=${stack}` })) {
    if (view.get("service", id) !== undefined) continue;
    for (const task of view.tasksOfService(id)) {
      if (!mayStillRun(view, task)) continue;
      const { service, spec, updatedAtMs } = task;
      const stopMs = isLive(task) ? Infinity : spec.container.stopGracePeriodMs + STOP_WAIT_MS_MAX;
      ends.set(service.name, Math.max(ends.get(service.name) ?? 0, updatedAtMs + stopMs));
    }
  }
  return ends;
}
