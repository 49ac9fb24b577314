import { DEFAULT_UPDATE_CONFIG, hasEnded } from "@waggle/swarm-state";
import type { Service, ServiceProgress, Task, TaskSpec, View } from "@waggle/swarm-state";
import { startsUnhealthy, startsWithServerErrors } from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../../planner/placement.ts";
import { endedByItself } from "../../planner/restart-policy.ts";
import { lacksResult, needsCommand } from "../../planner/single-runs.ts";
import { mustLeaveNode } from "../../planner/task-predicates.ts";
import { phaseOf } from "../../planner/updater/update-progress.ts";
import { formerConsumersOf } from "../../planner/volumes/filters.ts";
import { pinnedVolumesOf, consumersOf } from "../../planner/volumes/pins.ts";
import { isPinUnconfirmed } from "../../rules/newer-copies.ts";
import { LOST_TASK_WAIT_MS } from "../../rules/limits.ts";
import { durationText, errorText, namedNode, namedTask, stopText } from "../../rules/format.ts";
import { UNPLACED_MS_MAX } from "./limits.ts";
import { unhealthyUntilMs } from "./failure-grace-period.ts";
import { serverErrorAdvice } from "./server-errors/pages.ts";
import { hasReached, progressText, type TaskSummary } from "./task-summary.ts";
import { lostRunText } from "./lost-runs.ts";

/**
 * Time for the scheduler to place a task that has waited longer, after what it waited for has
 * changed.
 */
const SCHEDULING_GRACE_MS = 3_000;

/** The timestamps that determine a deployment's deadlines, by the leader's clock. */
export interface DeploymentTimes {
  readonly nowMs: number;
  /** When the deployment began. */
  readonly beganAtMs: number;
  readonly timeoutMs: number;
  /** The end of a new leader's grace period. No deployment deadline expires before it. */
  readonly graceUntilMs: number;
}

/** A service that a deployment has written, and now watches. */
export interface WatchedService extends DeploymentTimes {
  readonly view: View;
  readonly service: Service;
  readonly summary: TaskSummary;
  readonly progress: ServiceProgress;
  /** How long its tasks may keep failing. */
  readonly failureGraceMs: number;
  /** Whether a rollback would restore an earlier version of it. */
  readonly isUpdate: boolean;
  /** When the server errors of a starting task make it fail. */
  readonly serverErrorsEndAtMs: (task: Task) => number;
}

export type ServiceHealth =
  | { readonly type: "ready" }
  | { readonly type: "failed"; readonly message: string; readonly taskId: string | undefined }
  /** Its update was paused by a failed task, and gets another attempt. */
  | { readonly type: "resume" }
  /** The task of a server without restarts was lost with its node. */
  | { readonly type: "replace"; readonly task: Task }
  | {
      readonly type: "open";
      readonly failingSinceMs: number | undefined;
      readonly untilMs: number;
    };

/**
 * Whether the service is ready or has failed. If neither, when that may change without a change of
 * the state.
 */
export function assessService(watched: WatchedService): ServiceHealth {
  const { service, summary, nowMs } = watched;
  const { monitorMs } = service.spec.update ?? DEFAULT_UPDATE_CONFIG;
  const failing = failureStreakOf(watched, monitorMs);
  const certain = certainFailure(watched, failing);
  if (certain !== undefined) return certain;
  const lost = summary.lost.find((task) => !needsCommand(service, task));
  const replaceAtMs = (lost?.updatedAtMs ?? Infinity) + LOST_TASK_WAIT_MS;
  if (lost !== undefined && replaceAtMs <= nowMs) return { type: "replace", task: lost };
  const isJob = service.jobStatus !== undefined;
  const isUp = hasReached(summary, isJob ? "completed" : "healthy");
  const stableAtMs = isJob ? 0 : latest(summary.running, startOf) + monitorMs;
  const isPaused = phaseOf(service.updateStatus) === "paused";
  const resumeAtMs = isPaused ? resumeTime(watched, stableAtMs) : Infinity;
  if (resumeAtMs <= nowMs) return { type: "resume" };
  if (isUp && isPaused) {
    return { type: "open", failingSinceMs: failing?.sinceMs, untilMs: resumeAtMs };
  }
  if (isUp && stableAtMs <= nowMs) return { type: "ready" };
  const deadline = isUp ? undefined : firstDeadline(watched);
  if (deadline !== undefined && deadline.atMs <= nowMs) return deadline.verdict();
  const untilMs = Math.min(resumeAtMs, replaceAtMs, deadline?.atMs ?? stableAtMs);
  return { type: "open", failingSinceMs: failing?.sinceMs, untilMs };
}

interface FailureStreak {
  readonly sinceMs: number;
  readonly last: Task | undefined;
}

/**
 * The current streak of failures: those since the last start of a new task that stayed up for
 * `monitorMs`.
 */
function failureStreakOf(
  { summary, progress, nowMs }: WatchedService,
  monitorMs: number,
): FailureStreak | undefined {
  const stable = summary.running.filter((task) => startOf(task) + monitorMs <= nowMs);
  const fromMs = Math.max(progress.sinceMs, latest(stable, startOf));
  const failures = summary.failures.filter(({ status }) => status.appliedAtMs >= fromMs);
  const { failingSinceMs = -Infinity } = progress;
  const sinceMs = failingSinceMs >= fromMs ? failingSinceMs : failures[0]?.status.appliedAtMs;
  return sinceMs === undefined ? undefined : { sinceMs, last: failures.at(-1) };
}

function certainFailure(
  watched: WatchedService,
  failing: FailureStreak | undefined,
): ServiceHealth | undefined {
  const { view, service, summary, progress, failureGraceMs } = watched;
  const { updateStatus: status, previousSpec } = service;
  const hasReturned = status?.state.startsWith("rollback") === true && previousSpec === undefined;
  if (hasReturned && status.startedAtMs >= progress.sinceMs) {
    const { error = "", taskId } = status.failure ?? {};
    const message = `its update was rolled back, because a new task ended${error && `: ${error}`}`;
    return { type: "failed", message, taskId };
  }
  if (summary.lastAttempt !== undefined) return failedBy(view, summary.lastAttempt, "");
  // Each new task counts as progress, so one that brings its machine down would be replaced for
  // ever.
  const lateAtMs = watched.beganAtMs + watched.timeoutMs;
  const late = summary.interrupted.find((task) => task.status.appliedAtMs > lateAtMs);
  if (late !== undefined) return failedBy(view, late, "");
  if (failing?.last === undefined) return undefined;
  const isHopeless = failing.last.status.appliedAtMs - failing.sinceMs >= failureGraceMs;
  return isHopeless ? failedBy(view, failing.last, " again") : undefined;
}

function failedBy(view: View, task: Task, again: string): ServiceHealth {
  const { state } = task.status;
  const what = state === "rejected" ? "was rejected" : state === "failed" ? "failed" : "ended";
  const where = `${namedTask(view, task).name} ${what}${again} on ${namedNode(view, task.nodeId).name}`;
  return { type: "failed", message: `task ${where}: ${errorText(task)}`, taskId: task.id };
}

/**
 * When a paused update may resume. Further replicas are updated only when the new tasks have kept
 * running, so that a broken version does not spread.
 */
function resumeTime({ service, summary }: WatchedService, stableAtMs: number): number {
  if (summary.starting.length + summary.waiting.length > 0) return Infinity;
  const failedAtMs = latest(summary.failures, ({ status }) => status.appliedAtMs);
  return Math.max(stableAtMs, failedAtMs + service.spec.task.restart.delayMs);
}

interface Deadline {
  readonly atMs: number;
  verdict(): ServiceHealth;
}

function firstDeadline(watched: WatchedService): Deadline {
  const { view, service, summary, isUpdate } = watched;
  const unhealthy = summary.starting.filter(isUpdate ? startsUnhealthy : startsWithServerErrors);
  // A global service does without a node that is down or drained.
  const lost = summary.lost.filter(
    (task) => needsCommand(service, task) && (task.slot > 0 || !mustLeaveNode(view, task)),
  );
  return [
    ...unhealthy.map((task) => healthDeadline(watched, task)),
    ...lost.map((task) => resultDeadline(watched, task)),
  ].reduce((first, next) => (next.atMs <= first.atMs ? next : first), progressDeadline(watched));
}

/** A run that was lost is not repeated. Its node has until the timeout to report its result. */
function resultDeadline({ view, timeoutMs, graceUntilMs }: WatchedService, task: Task): Deadline {
  const { stopCause, nodeId, updatedAtMs, id: taskId } = task;
  const cause = stopCause === undefined ? errorText(task) : stopText(view, stopCause, nodeId);
  return {
    atMs: hasEnded(task) ? 0 : Math.max(graceUntilMs, updatedAtMs + timeoutMs),
    verdict: () => {
      if (endedByItself(task)) return failedBy(view, task, "");
      const message = lacksResult(task)
        ? `it ${lostRunText(view, task)}`
        : `task ${namedTask(view, task).name} was interrupted: ${cause}. Check what it has done, and deploy again to repeat it`;
      return { type: "failed", message, taskId };
    },
  };
}

function healthDeadline(watched: WatchedService, task: Task): Deadline {
  const { view, service, graceUntilMs } = watched;
  const [atMs, advice] = startsWithServerErrors(task)
    ? [watched.serverErrorsEndAtMs(task), serverErrorAdvice()]
    : [
        unhealthyUntilMs(view, service, task),
        "If it only starts slowly, raise `healthcheck.start_period`",
      ];
  return {
    atMs: Math.max(graceUntilMs, atMs),
    verdict: () => {
      const where = `${namedTask(view, task).name} on ${namedNode(view, task.nodeId).name}`;
      const message = `task ${where} is ${task.status.message}. ${advice}`;
      return { type: "failed", message, taskId: task.id };
    },
  };
}

/**
 * The service's progress deadline. Each new task, and each one that begins to run, is progress. So
 * the time does not depend on the number of replicas.
 */
function progressDeadline(watched: WatchedService): Deadline {
  const { view, service, summary, progress, timeoutMs, graceUntilMs } = watched;
  const { running, starting, waiting, unplaced, failures } = summary;
  const tasks = [...starting, ...waiting, ...running];
  const progressAtMs = Math.max(
    progress.sinceMs,
    latest(summary.lost, ({ updatedAtMs }) => updatedAtMs + LOST_TASK_WAIT_MS),
    latest(tasks, ({ runningSinceMs, createdAtMs }) => runningSinceMs ?? createdAtMs),
  );
  const lateAtMs = progressAtMs + timeoutMs + (service.spec.update?.delayMs ?? 0);
  const [unschedulable] = unplaced;
  const fitsNowhere = unschedulable
    ? !mayBecomeSchedulable(view, unschedulable)
    : summary.hasNoNode && !hasNodeAway(view, service.spec.task);
  const unschedulableAtMs = fitsNowhere
    ? Math.max(
        Math.max(unschedulable?.status.appliedAtMs ?? 0, progress.sinceMs) + UNPLACED_MS_MAX,
        lastChanceAtMs(view, unschedulable) + SCHEDULING_GRACE_MS,
      )
    : Infinity;
  return {
    atMs: Math.max(graceUntilMs, Math.min(lateAtMs, unschedulableAtMs)),
    verdict: () => {
      const why =
        unschedulableAtMs < lateAtMs
          ? "a task fits on no node"
          : `no progress for ${durationText(timeoutMs)}`;
      const task = unschedulable ?? failures.at(-1) ?? tasks[0];
      return {
        type: "failed",
        message: `${why}; ${progressText(service, summary)}`,
        taskId: task?.id,
      };
    },
  };
}

/**
 * Whether the task may still become schedulable: it waits for a volume move, a choice of data or an
 * earlier task that uses the data, or a node that could run it is unavailable.
 */
function mayBecomeSchedulable(view: View, task: Task): boolean {
  for (const volume of pinnedVolumesOf(view, task)) {
    if (
      volume.move !== undefined ||
      isPinUnconfirmed(volume) ||
      formerConsumersOf(view, volume.name).length > 0
    ) {
      return true;
    }
  }
  return hasNodeAway(view, task.spec);
}

/** When a move may have ended, an earlier user of a volume stopped, or a node returned. */
function lastChanceAtMs(view: View, task: Task | undefined): number {
  const volumes = task === undefined ? [] : pinnedVolumesOf(view, task);
  const users = volumes.flatMap(({ name }) => consumersOf(view, name)).filter(hasEnded);
  // Every standby copy changes a volume's `updatedAtMs`, so use the time of the pin instead.
  const pins = volumes.map((each) => (each.standby ? { updatedAtMs: each.sinceMs } : each));
  return [...pins, ...users, ...view.list("node")].reduce(
    (atMs, { updatedAtMs }) => Math.max(atMs, updatedAtMs),
    0,
  );
}

function hasNodeAway(view: View, spec: TaskSpec): boolean {
  for (const node of view.list("node")) {
    if (node.status.state !== "ready" && meetsConstraints(node, spec)) return true;
  }
  return false;
}

function startOf({ runningSinceMs, status }: Task): number {
  return runningSinceMs ?? status.appliedAtMs;
}

function latest(tasks: readonly Task[], timeOf: (task: Task) => number): number {
  return tasks.reduce((time, task) => Math.max(time, timeOf(task)), -Infinity);
}
