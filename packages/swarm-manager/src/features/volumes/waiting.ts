import { hasEnded, replicaKey, type Task, type View, type Volume } from "@waggle/swarm-state";
import { byAge } from "../../planner/replicas.ts";
import { isLive } from "../../planner/task-facts.ts";
import { usersOf } from "../../planner/volumes/pins.ts";
import { NAMED_VOLUMES_MAX } from "../../rules/limits.ts";
import type { WaitingTask } from "./api.ts";

/** Some of the volume's replicas that should run and do not. */
export function waitingTasksOf(view: View, { name, sinceMs }: Volume): WaitingTask[] {
  const replicas = new Map<string, Task[]>();
  for (const task of usersOf(view, name).toSorted(byAge))
    if (task.desiredState !== "remove")
      replicas.set(replicaKey(task), [...(replicas.get(replicaKey(task)) ?? []), task]);
  const hasFailed = ({ status }: Task): boolean =>
    ["failed", "rejected"].includes(status.state) && status.appliedAtMs >= sinceMs;
  const waiting = [...replicas.values()].flatMap((tasks): WaitingTask[] => {
    const last = tasks.at(-1);
    if (last === undefined || last.status.state === "running") return [];
    const isWanted = isLive(last) && !hasEnded(last);
    if (!isWanted && (last.jobIteration !== undefined || !hasFailed(last))) return [];
    const { state, error } = last.status;
    const problem = error || tasks.findLast(hasFailed)?.status.error;
    return [{ service: last.service.name, state, problem }];
  });
  return waiting.slice(0, NAMED_VOLUMES_MAX);
}
