import {
  DEFAULT_UPDATE_CONFIG,
  type Service,
  type Task,
  type UpdateConfig,
  type UpdateStatus,
  type View,
} from "@waggle/swarm-state";
import { taskStateRank, wasInterrupted } from "@waggle/swarm-state/internal";
import { modeOf } from "../modes/mode-of.ts";
import type { Replica } from "../replicas.ts";
import { endedByItself, hasDoneSetUp, isAtFault } from "../restart-policy.ts";
import { isTaskDirty } from "../dirty-tasks.ts";
import { hostPortsOf, isLive } from "../task-predicates.ts";

/** The current activity. `paused`: an update or rollback waits for the user. */
export type UpdatePhase = "idle" | "updating" | "rolling-back" | "paused";

export function phaseOf(status: UpdateStatus | undefined): UpdatePhase {
  switch (status?.state) {
    case "updating":
      return "updating";
    case "rollback-started":
      return "rolling-back";
    case "paused":
    case "rollback-paused":
      return "paused";
    default:
      return "idle";
  }
}

/** The settings of the current update or rollback. */
export function updateConfigOf(service: Service): UpdateConfig {
  const { state } = service.updateStatus ?? {};
  const isRollback = state === "rollback-started" || state === "rollback-paused";
  const { mode, update, rollback } = service.spec;
  const config = (isRollback ? rollback : update) ?? DEFAULT_UPDATE_CONFIG;
  // Two tasks of a global service on one node cannot use the same host port, so start-first would
  // wait forever.
  const isAlone = mode.type === "global" && hostPortsOf(service.spec).length > 0;
  return isAlone ? { ...config, order: "stop-first" } : config;
}

/** A replica with its progress in an update. */
export interface UpdatedReplica {
  readonly replica: Replica;
  /** Its live (or finished) tasks that are up to date. Empty: the replica must be updated. */
  readonly clean: readonly Task[];
  /** Up-to-date tasks that were created since the update began, including ended ones. */
  readonly made: readonly Task[];
  /**
   * Whether it can get a new task now. False on a paused node, whose replicas are updated when it
   * is active again.
   */
  readonly isUpdatable: boolean;
}

/** Computes the progress of a replica. `undefined` if it has no task that counts. */
export function classifyReplica(
  view: View,
  service: Service,
  replica: Replica,
): UpdatedReplica | undefined {
  const current = replica.finished === undefined ? replica.live : [replica.finished];
  if (current.length === 0) return undefined;
  const { updateStatus } = service;
  const startedAtMs =
    updateStatus === undefined || phaseOf(updateStatus) === "idle"
      ? Infinity
      : updateStatus.startedAtMs;
  const isClean = (task: Task) => !isTaskDirty(service, task, view.get("node", task.nodeId));
  return {
    replica,
    clean: current.filter(isClean),
    made: replica.tasks.filter(
      (task) => task.createdAtMs >= startedAtMs && task.desiredState !== "remove" && isClean(task),
    ),
    isUpdatable: modeOf(service).decideOne(view, service, replica) === "run",
  };
}

/**
 * When a new task of the replica was first observed running, or ended on its own. `undefined` if
 * neither has happened. A task that was stopped does not count: its replacement decides. That can
 * be the old task, if its node has come to meet the new constraints.
 */
export function settledAtMs({ replica, made, clean }: UpdatedReplica): number | undefined {
  let earliest: number | undefined;
  for (const task of made.length === 0 ? [] : [...made, ...clean]) {
    const isOver = endedByItself(task) || (task === replica.finished && wasInterrupted(task));
    if (!(task.status.state === "running" && isLive(task)) && !isOver) continue;
    const timeMs = task.runningSinceMs ?? task.status.appliedAtMs;
    if (earliest === undefined || timeMs < earliest) earliest = timeMs;
  }
  return earliest;
}

export function isBeforeRunning({ status }: Task): boolean {
  return taskStateRank(status.state) < taskStateRank("running");
}

/** Whether the replica is being updated, and so counts for `parallelism`. */
export function isBusy(updated: UpdatedReplica, config: UpdateConfig, nowMs: number): boolean {
  // If the new task was lost while the old one still runs, the replica waits for its turn again.
  if (updated.clean.length === 0) return false;
  // A change of the service, such as its scale, starts the update anew. Tasks of the interrupted
  // one may still start.
  if (updated.made.length === 0) return updated.clean.every(isBeforeRunning);
  const settled = settledAtMs(updated);
  return settled === undefined || nowMs < settled + config.delayMs;
}

/** When the monitoring of a new task ends that was first observed running at `settledMs`. */
export function verifiedAtMs(
  settledMs: number,
  { delayMs, monitorMs }: Pick<UpdateConfig, "delayMs" | "monitorMs">,
): number {
  // As in Docker: a delay that is longer than the monitoring time extends it.
  return settledMs + (delayMs >= monitorMs ? delayMs + 1_000 : monitorMs);
}

/** Of ended tasks, the one that ended first. */
export function firstEnded(tasks: Iterable<Task>): Task | undefined {
  let first: Task | undefined;
  for (const task of tasks) {
    if (first === undefined || task.status.appliedAtMs < first.status.appliedAtMs) first = task;
  }
  return first;
}

/** Whether the task ended on its own before the monitoring time was over. */
export function hasFailed(task: Task, { monitorMs }: UpdateConfig): boolean {
  if (!isAtFault(task) || hasDoneSetUp(task)) return false;
  const { runningSinceMs, status } = task;
  return runningSinceMs === undefined || status.appliedAtMs - runningSinceMs < monitorMs;
}
