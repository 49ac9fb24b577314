import { hasEnded } from "@waggle/swarm-state";
import type { Service, Task, View } from "@waggle/swarm-state";
import {
  clusterOf,
  DEFAULT_TASK_HISTORY_LIMIT,
  KEPT_RUNS_MAX,
  replicaKey,
} from "@waggle/swarm-state/internal";
import { createPlanBuilder, type PlanBuilder } from "./plan-builder.ts";
import type { ChangedIds, Planner } from "./planner.ts";
import { byAge, isResult } from "./replicas.ts";
import { endedByItself } from "./restart-policy.ts";
import { isLive, mayStillRun, wasAssigned } from "./task-predicates.ts";

/**
 * After a node has been down for this long, its tasks are marked as orphaned. A day, as in
 * SwarmKit.
 */
const NODE_FORGOTTEN_AFTER_MS = 86_400_000;

/**
 * Deletes tasks that are no longer needed: tasks marked for removal once they have ended or their
 * node is lost, and the oldest tasks of a replica. A replica keeps `taskHistoryLimit` tasks,
 * including the live one, and more if restart attempts are counted from them. The last task of a
 * replica without a live one is always kept: it shows that the replica is finished. So is the
 * completed task of a job's current run, and for a while one that made a deployment fail. A
 * scheduled job keeps the tasks of its kept runs: the limit applies to each run.
 *
 * A stopping task keeps its last observed state while its node may come back and report on it. It
 * is marked as orphaned when the node was removed or has been down for a day.
 */
export function createReaper(): Planner {
  const name = "reaper";
  return {
    name,
    portionsOf: ["task"],
    readsTasksOfNodes: true,
    plan(view, nowMs, changed) {
      const out = createPlanBuilder(name, nowMs);
      const limit = clusterOf(view)?.spec.taskHistoryLimit ?? DEFAULT_TASK_HISTORY_LIMIT;
      for (const tasks of replicasToTrim(view, changed)) trim(view, out, tasks, limit);
      return out.build();
    },
  };
}

/**
 * The tasks of each replica that may have too many. With `changed`, only of the affected replicas.
 */
function* replicasToTrim(view: View, changed: ChangedIds | undefined): Generator<readonly Task[]> {
  const replicas = new Map<string, Task>();
  const add = (task: Task): void => void replicas.set(replicaKey(task), task);
  if (changed === undefined) for (const task of pastTasks(view.list("task"))) add(task);
  else {
    for (const id of changed.services) {
      if (mayKeepFewer(view.get("service", id))) {
        for (const task of pastTasks(view.tasksOfService(id))) add(task);
      }
    }
    for (const id of changed.nodes) for (const task of pastTasks(view.tasksOfNode(id))) add(task);
    for (const id of changed.tasks) {
      const task = view.get("task", id);
      if (task !== undefined) add(task);
    }
  }
  for (const task of replicas.values()) yield [...view.tasksOfReplica(task)];
}

/** Yields the tasks that are not live. Only their replicas need a check. */
function* pastTasks(tasks: Iterable<Task>): Generator<Task> {
  for (const task of tasks) if (!isLive(task)) yield task;
}

/** Whether the last update of the service may have reduced the number of tasks to keep. */
function mayKeepFewer(service: Service | undefined): boolean {
  if (service === undefined) return false;
  if (service.schedule?.runs.length === KEPT_RUNS_MAX) return true;
  const { spec, previousSpec } = service;
  return (
    previousSpec !== undefined &&
    previousSpec.task.restart.maxAttempts !== spec.task.restart.maxAttempts
  );
}

function trim(view: View, out: PlanBuilder, tasks: readonly Task[], limit: number): void {
  const counted: Task[] = [];
  for (const task of tasks) {
    if (isKept(task, out)) out.wakeAt(task.keptUntilMs ?? 0, task);
    if (task.desiredState !== "remove") {
      counted.push(task);
      if (!isLive(task) && wasAssigned(task) && !hasEnded(task)) orphan(view, out, task);
    } else if (!mayStillRun(view, task) && !isKept(task, out)) out.delete(task.id, task);
  }
  const [first] = counted;
  const service = first && view.get("service", first.serviceId);
  if (service === undefined || limit < 0) return;
  if (service.schedule === undefined) {
    trimHistory(service, out, counted, limit);
    return;
  }
  const kept = service.schedule.runs.map(({ iteration }) => iteration);
  for (const iteration of kept) {
    const ofRun = counted.filter(({ jobIteration }) => jobIteration === iteration);
    trimHistory(service, out, ofRun, limit);
  }
  for (const task of counted) {
    const isOver = !isLive(task) && (hasEnded(task) || !wasAssigned(task));
    if (isOver && !kept.includes(task.jobIteration ?? 0) && !isKept(task, out)) {
      out.delete(task.id, task);
    }
  }
}

function isKept({ keptUntilMs = 0 }: Task, { nowMs }: PlanBuilder): boolean {
  return keptUntilMs > nowMs;
}

function trimHistory(service: Service, out: PlanBuilder, counted: Task[], limit: number): void {
  if (counted.length <= limit) return;
  counted.sort(byAge);
  let excess = counted.length - Math.max(limit, attemptsToKeep(counted));
  if (excess <= 0) return;
  const last = counted.some(isLive) ? undefined : counted.at(-1);
  const deletable = counted.filter(
    (task) => !isLive(task) && task !== last && hasEnded(task) && !isResult(service, task),
  );
  deletable.sort((a, b) => usefulness(a) - usefulness(b));
  for (const task of deletable) {
    if (excess-- <= 0) return;
    if (!isKept(task, out)) out.delete(replicaKey(task), task);
  }
}

/**
 * How many tasks to keep for counting restart attempts. Without a window, the newest task has the
 * number of its restarts, unless it is from before 0.1.0.
 */
function attemptsToKeep(tasks: readonly Task[]): number {
  const newest = tasks.at(-1);
  if (newest === undefined || newest.restarts !== undefined) return 0;
  const { maxAttempts } = newest.spec.restart;
  return maxAttempts === 0 ? 0 : maxAttempts + 1;
}

/**
 * Marks the task as orphaned if its node was removed or has been down for a day. Otherwise checks
 * it again at that time.
 */
function orphan(view: View, out: PlanBuilder, task: Task): void {
  const { nowMs } = out;
  const node = view.get("node", task.nodeId);
  if (node !== undefined) {
    if (node.status.state !== "down") return;
    // The last change of the node: at or after the time when it went down.
    const forgottenAtMs = node.updatedAtMs + NODE_FORGOTTEN_AFTER_MS;
    if (forgottenAtMs > nowMs) {
      out.wakeAt(forgottenAtMs, task);
      return;
    }
  }
  const message =
    node === undefined
      ? "Task belonged to a node that has been deleted"
      : "Task belonged to a node that has been down for a day";
  const status = { state: "orphaned", timestampMs: nowMs, appliedAtMs: nowMs, message } as const;
  out.update(task.id, { ...task, status: { ...task.status, ...status } });
}

/**
 * Ranks a task for deletion. Tasks that count as restart attempts are deleted last. The sort is
 * stable, so the oldest go first among equals.
 */
function usefulness(task: Task): number {
  return task.spec.restart.maxAttempts > 0 && endedByItself(task) ? 1 : 0;
}
