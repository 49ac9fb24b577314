// A server that loses its database often exits, restarts before the failover has ended, and gives
// up on the database. No user is there to restart it after an automatic failover.
import { STACK_LABEL, volumeNamed } from "@waggle/swarm-state";
import type { StackDependency, Task, View, Volume } from "@waggle/swarm-state";
import { startsUnhealthy } from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../../../loop/reconcilers.ts";
import { isFinished } from "../../../planner/restart-policy.ts";
import { consumersOf } from "../../../planner/volumes/pins.ts";
import { contentOf, findStack } from "../../../rules/stack-members.ts";
import { stopForVolume } from "../../volumes/writes.ts";
import { isActive } from "../../../planner/task-predicates.ts";

/** After an automatic failover, a dependent task has this time to pass its first health check. */
const DEPENDENTS_GRACE_MS = 5_000;
/** How long the leader watches such tasks. It includes the recovery of a large database. */
const DEPENDENTS_WATCH_MS = 3_600_000;
/** The interval at which it looks at them. */
const DEPENDENTS_CHECK_MS = 1_000;

/**
 * Replaces the tasks that `depends_on` ties to a service that has failed over, if they have not
 * recovered. A key is the name of a volume.
 */
export function createDependentRestarter({
  store,
  clock,
}: Pick<LeaderContext, "store" | "clock">): LeaderReconciler {
  const isWatched = ({ standby, sinceMs }: Volume): boolean =>
    standby?.lastFailover !== undefined && clock.now() < sinceMs + DEPENDENTS_WATCH_MS;

  async function reconcile(name: string): Promise<number | undefined> {
    const volume = volumeNamed(store.view(), name);
    if (volume === undefined || !isWatched(volume)) return undefined;
    await store.update((tx) => {
      for (const task of tasksToReplace(tx, volume, tx.nowMs)) stopForVolume(tx, task);
    });
    return clock.now() + DEPENDENTS_CHECK_MS;
  }

  return {
    name: "failover-dependents",
    describe: (name) => `restart the services that depend on volume ${name}`,
    allKeys: (view) =>
      [...view.listBy("volume", "state", "standby")].filter(isWatched).map(({ name }) => name),
    keysOf: ({ object }) => (object.kind === "volume" && isWatched(object) ? [object.name] : []),
    reconcile,
  };
}

/** Only tasks from before the dependency's return qualify, so no replacement is replaced again. */
function tasksToReplace(view: View, volume: Volume, nowMs: number): Set<Task> {
  const tasks = new Set<Task>();
  for (const { service, runningSinceMs: returnedAtMs } of returnedTasksOf(view, volume)) {
    const hadTime = nowMs >= returnedAtMs + DEPENDENTS_GRACE_MS;
    for (const { name, restarts } of dependentsOf(view, service)) {
      for (const task of replaceableTasksOf(view, name)) {
        const isStuck = hadTime && startsUnhealthy(task);
        if (task.createdAtMs < returnedAtMs && (restarts || isStuck)) tasks.add(task);
      }
    }
  }
  return tasks;
}

/** The first task of each service that has run with the volume on its new node. */
function returnedTasksOf(view: View, { name, nodeId, sinceMs }: Volume) {
  const first = new Map<string, Task & { runningSinceMs: number }>();
  for (const task of consumersOf(view, name)) {
    const { serviceId, runningSinceMs = -Infinity } = task;
    if (task.nodeId !== nodeId || runningSinceMs < sinceMs) continue;
    if (runningSinceMs < (first.get(serviceId)?.runningSinceMs ?? Infinity)) {
      first.set(serviceId, { ...task, runningSinceMs });
    }
  }
  return first.values();
}

/** The services that name this one in `depends_on`. None during a deployment. */
function dependentsOf(
  view: View,
  { name, labels }: Task["service"],
): ({ name: string } & Pick<StackDependency, "restarts">)[] {
  const { deployment } = findStack(view, labels[STACK_LABEL] ?? "") ?? {};
  if (deployment === undefined || deployment.state === "deploying") return [];
  return contentOf(view, deployment).services.flatMap(({ spec, dependsOn }) =>
    dependsOn
      .filter(({ service, condition }) => service === name && condition !== "completed")
      .map(({ restarts }) => ({ name: spec.name, restarts })),
  );
}

/** Leaves out jobs, and tasks whose restart policy would allow no successor. */
function replaceableTasksOf(view: View, serviceName: string): Task[] {
  const tasks = view.tasksOfService(view.byName("service", serviceName)?.id ?? "");
  return [...tasks].filter(
    (task) => isActive(task) && task.jobIteration === undefined && !isFinished(task, []),
  );
}
