import { hasEnded, type Service, type Task, type View } from "@waggle/swarm-state";
import {
  followsCompose,
  PROCESS_IMAGE,
  taskReasonOf,
  wasInterrupted,
} from "@waggle/swarm-state/internal";
import { modeOf } from "../../planner/modes/mode-of.ts";
import { groupReplicas, type Replica } from "../../planner/replicas.ts";
import { endedByItself, hadToLeaveNode, hasSucceeded } from "../../planner/restart-policy.ts";
import { isTaskDirty } from "../../planner/dirty-tasks.ts";
import { isStopping, mayStillRun } from "../../planner/task-predicates.ts";
import { imageSpreadText } from "../../rules/image-spread.ts";
import { SUSPICIOUS_INTERRUPTIONS } from "../../rules/limits.ts";

/** A summary of a service's tasks, relative to its current spec. */
export interface TaskSummary {
  /** Replicas that it should have. */
  readonly wanted: number;
  /** Whether it is global, and no node can run it. It then wants one replica. */
  readonly hasNoNode: boolean;
  /** Replicas that have completed, and get no other task. */
  readonly completed: number;
  /**
   * Tasks that should run now or soon, grouped by progress. With a health check, a task runs once
   * it is healthy.
   */
  readonly running: readonly Task[];
  readonly starting: readonly Task[];
  readonly waiting: readonly Task[];
  /**
   * Tasks that fit on no node, although no other task of their replica is about to free resources.
   */
  readonly unplaced: readonly Task[];
  /** Tasks that ended by themselves although they should not have, oldest first. */
  readonly failures: readonly Task[];
  /** A task that has not completed, and whose restart policy allows no other. */
  readonly lastAttempt: Task | undefined;
  /**
   * Tasks that had to leave their node or were interrupted, and whose restart policy allows no
   * other.
   */
  readonly lost: readonly Task[];
  /** Interrupted tasks of the replicas that have had several, or that get no other. */
  readonly interrupted: readonly Task[];
  /** Tasks of an earlier spec that should still run. */
  readonly outdated: number;
}

type Tally = {
  -readonly [K in keyof TaskSummary]: TaskSummary[K] extends readonly Task[]
    ? Task[]
    : TaskSummary[K];
};

/**
 * Summarizes the tasks of a service. The runs of a scheduled job do not count: no deployment waits
 * for them.
 */
export function summarizeTasks(view: View, service: Service): TaskSummary {
  const isScheduled = service.schedule !== undefined;
  const tasks = (isScheduled ? [] : [...view.tasksOfService(service.id)]).filter(
    ({ desiredState }) => desiredState !== "remove",
  );
  const replicas = groupReplicas(service, tasks);
  const tally: Tally = {
    wanted: isScheduled ? 0 : countWanted(view, service, replicas),
    hasNoNode: false,
    completed: 0,
    running: [],
    starting: [],
    waiting: [],
    unplaced: [],
    failures: [],
    lastAttempt: undefined,
    lost: [],
    interrupted: [],
    outdated: 0,
  };
  for (const replica of replicas) addReplica(tally, view, service, replica);
  if (!isScheduled && service.spec.mode.type.startsWith("global") && tally.wanted === 0) {
    // A paused node gets no new task, but keeps the one that it has.
    tally.hasNoNode = tally.running.length + tally.starting.length + tally.outdated === 0;
    tally.wanted = 1;
  }
  tally.failures.sort((a, b) => a.status.appliedAtMs - b.status.appliedAtMs);
  return tally;
}

function addReplica(tally: Tally, view: View, service: Service, replica: Replica): void {
  const isCurrent = (task: Task): boolean =>
    !isTaskDirty(service, task, view.get("node", task.nodeId));
  const { finished, live, tasks } = replica;
  if (finished !== undefined && isCurrent(finished)) {
    if (finished.status.state === "complete") tally.completed++;
    else if (hadToLeaveNode(finished) || wasInterrupted(finished)) tally.lost.push(finished);
    else if (hasEnded(finished)) tally.lastAttempt = finished;
  }
  for (const task of tasks) if (isFailure(service, task)) tally.failures.push(task);
  const interrupted = tasks.filter(wasInterrupted).filter(isCurrent);
  if (interrupted.length >= SUSPICIOUS_INTERRUPTIONS || interrupted.at(-1) === finished) {
    tally.interrupted.push(...interrupted);
  }
  const current = live.filter(isCurrent);
  tally.outdated += live.length - current.length;
  const task = current.findLast((each) => !hasEnded(each));
  if (task === undefined) return;
  const state = mayStillRun(view, task) ? task.status.state : undefined;
  tally[state === "running" || state === "starting" ? state : "waiting"].push(task);
  const isUnschedulable = task.status.state === "pending" && task.status.error !== "";
  if (isUnschedulable && !tasks.some((other) => isStopping(view, other))) tally.unplaced.push(task);
}

function isFailure({ specVersion }: Service, task: Task): boolean {
  const wasStopped = task.stopCause !== undefined;
  if (task.specVersion !== specVersion || wasStopped) return false;
  return endedByItself(task) && !hasSucceeded(task);
}

function countWanted(view: View, service: Service, replicas: readonly Replica[]): number {
  const { mode } = service.spec;
  if (mode.type === "replicated") return mode.replicas;
  if (mode.type === "replicated-job") return mode.maxConcurrent === 0 ? 0 : mode.totalCompletions;
  return modeOf(service)
    .decideAll(view, service, replicas)
    .filter(
      ([{ finished }, decision]) => decision === "run" || finished?.status.state === "complete",
    ).length;
}

/**
 * Whether all replicas have completed, or have a task of the current spec that is at least this
 * far.
 */
export function hasReached(
  summary: TaskSummary,
  goal: "started" | "healthy" | "completed",
): boolean {
  const running = goal === "completed" ? 0 : summary.running.length;
  const starting = goal === "started" ? summary.starting.filter(hasStarted).length : 0;
  const isReplaced = goal === "started" || summary.outdated === 0;
  return isReplaced && summary.completed + running + starting >= summary.wanted;
}

/**
 * Whether the task's container has started. A task is `starting` before the Engine has started its
 * container. After that, its agent reports what it waits for.
 */
function hasStarted({ service, spec, status }: Task): boolean {
  return (
    !followsCompose(service) || spec.container.image === PROCESS_IMAGE || hasProgressMessage(status)
  );
}

function hasProgressMessage({ message }: Task["status"]): boolean {
  return !["", "starting"].includes(message);
}

/** Describes a service's progress, such as `2 of 3 tasks are running`. */
export function progressText(service: Service, summary: TaskSummary): string {
  const { jobStatus, schedule } = service;
  if (schedule !== undefined) {
    return `has the schedule ${schedule.spec.cron} (${schedule.spec.timeZone})`;
  }
  const { wanted, completed, running, unplaced, failures, outdated } = summary;
  if (wanted === 0) return "has no tasks to run";
  const isEnding = jobStatus !== undefined || completed >= wanted;
  const count = `${isEnding ? completed : running.length} of ${wanted}`;
  const kind = outdated > 0 ? "new tasks" : "tasks";
  const text = `${count} ${kind} ${isEnding ? "have completed" : "are running"}`;
  if (hasReached(summary, isEnding ? "completed" : "healthy")) return text;
  if (summary.hasNoNode) return `${text}: no node can run it`;
  if (summary.lost.length > 0) return `${text}, ${summary.lost.length} lost with a node`;
  if (unplaced[0] !== undefined) return `${text}: ${unplaced[0].status.error}`;
  if (failures.length > 0) return `${text}, ${failures.length} failed`;
  const { starting, waiting } = summary;
  const blocked =
    waiting.find(({ status }) => taskReasonOf(status) === "waits-for-disk") ??
    waiting.find(({ status }) => taskReasonOf(status) === "waits-for-writer");
  const news =
    blocked?.status.message ??
    imageSpreadText(service, [...running, ...starting, ...waiting]) ??
    starting.find(({ status }) => hasProgressMessage(status))?.status.message;
  return news === undefined ? text : `${text}: ${news}`;
}
