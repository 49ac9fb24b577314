// Handles jobs that were not started by this deployment. A running job finishes first; one that has
// not begun is cancelled.
import { hasEnded, type Service, type Task, type Transaction } from "@waggle/swarm-state";
import { isJob } from "../../control/methods/service.ts";
import { isControlError, precondition } from "../../errors.ts";
import { isLive, mayStillRun, wasAssigned } from "../../planner/task-predicates.ts";
import { LOST_TASK_WAIT_MS } from "../../rules/limits.ts";
import { isScheduled } from "../../rules/schedules/labels.ts";
import { deployedServices } from "../../rules/stack-members.ts";
import { givesUpVolume } from "./handover.ts";
import { JOB_TASKS_CANCELLED_MAX } from "./limits.ts";
import { lostRunOf } from "./lost-runs.ts";
import type { Rollout } from "./rollout.ts";
import { getsNewTasks } from "./write-service.ts";

/**
 * The jobs that must end before the deployment changes a service. A migration may need any of them.
 * Force cannot stop a lost run, and a rollback waits for one only for a while.
 */
export function awaitedJobs(rollout: Rollout, nowMs: number): Service[] {
  const { view, isForced, isRollback } = rollout;
  return earlierJobs(rollout).filter((job) => {
    if (lostRunOf(view, job) !== undefined) {
      return !isRollback || (!isForced && nowMs < givenUpAtMs(rollout, job));
    }
    if (isForced) return false;
    const isAffected = job.schedule === undefined || endsItsRun(rollout, job);
    return isAffected && isJobInProgress(rollout, job);
  });
}

/**
 * Removes the jobs of an earlier revision that have not begun, or with force also those that run. A
 * later deployment creates them again. Returns whether there were any.
 */
export function cancelJobs(tx: Transaction, rollout: Rollout): boolean {
  const jobs = earlierJobs(rollout).filter((job) => mustBeCancelled(rollout, job, tx.nowMs));
  // The orchestrator removes the other tasks a moment later. It starts none of a service that is
  // gone.
  const tasks = jobs.flatMap(({ id }) => [...tx.tasksOfService(id)].filter(isLive));
  for (const task of tasks.slice(0, JOB_TASKS_CANCELLED_MAX)) {
    tx.update({ ...task, desiredState: "remove", startAfterMs: undefined });
  }
  for (const { id, spec } of jobs) {
    tx.delete("service", id);
    const progress = rollout.progress.get(spec.name);
    if (progress) rollout.progress.set(spec.name, { ...progress, serviceId: undefined });
  }
  return jobs.length > 0;
}

/** Warnings for the plan about the jobs that the deployment waits for or cancels. */
export function jobWarnings(rollout: Rollout, nowMs: number): string[] {
  const cancelled = earlierJobs(rollout).filter((job) => mustBeCancelled(rollout, job, nowMs));
  return [
    ...awaitedJobs(rollout, nowMs)
      .filter((job) => !cancelled.includes(job) && lostRunOf(rollout.view, job) === undefined)
      .map(({ spec }) => `The job ${spec.name} is running. No service changes until it has ended.`),
    ...cancelled.map((job) =>
      isJobInProgress(rollout, job)
        ? `The job ${job.spec.name} is running, and is stopped half way.`
        : `The job ${job.spec.name} of the earlier revision starts no further task.`,
    ),
  ];
}

/**
 * Rejects a data rollback while a job runs. It cannot wait for the job, because its restore stops
 * the job's database.
 * @throws ControlError
 */
export function requireNoAwaitedJob(rollout: Rollout, nowMs: number): void {
  const job = awaitedJobs(rollout, nowMs).find((each) => !mustBeCancelled(rollout, each, nowMs));
  if (job !== undefined) {
    throw precondition(
      `the job ${job.spec.name} is running, and a rollback with data would stop it half way. Nothing changed. Try again when it has ended, or stop it with --force.`,
    );
  }
}

function earlierJobs({ view, name, progress, isRollback }: Rollout): Service[] {
  return deployedServices(view, name).filter(({ spec, schedule }) => {
    const { state = "waiting" } = progress.get(spec.name) ?? {};
    return isJob(spec) && (state === "waiting" || (isRollback && schedule === undefined));
  });
}

/**
 * Whether the deployment stops the job's current run. Other changes of a scheduled job leave its
 * run alone.
 */
function endsItsRun({ services }: Rollout, { spec }: Service): boolean {
  const wanted = services.get(spec.name)?.spec;
  if (wanted?.mode.type !== spec.mode.type) return true;
  return !isScheduled(wanted) || givesUpVolume(spec, wanted);
}

function isJobInProgress(rollout: Rollout, job: Service): boolean {
  const tasks = [...rollout.view.tasksOfService(job.id)];
  if (tasks.some(mayBeRunning)) return true;
  const summary = rollout.taskSummary(job.spec.name);
  if (summary === undefined || summary.completed >= summary.wanted) return false;
  if (tasks.some(isLost)) return true;
  // A job with many replicas is also under way between two of them, unless it is stuck.
  const { completed, unplaced, failures, lost } = summary;
  return completed > 0 && unplaced.length + failures.length + lost.length === 0;
}

/**
 * When to abandon a job that runs only on nodes that are down. Until then, they may only be cut
 * off.
 */
export function givenUpAtMs({ view }: Rollout, job: Service): number {
  const tasks = [...view.tasksOfService(job.id)];
  if (tasks.some(mayBeRunning)) return Infinity;
  const run = lostRunOf(view, job);
  if (run !== undefined) {
    // Its deployment has waited already, and has changed the task when it failed.
    const downAtMs = view.get("node", run.nodeId)?.outage?.atMs ?? -Infinity;
    return mayStillRun(view, run) ? Infinity : downAtMs + LOST_TASK_WAIT_MS;
  }
  const lost = tasks.filter(isLost);
  if (lost.length === 0) return Infinity;
  return lost.reduce((time, task) => Math.max(time, task.updatedAtMs), 0) + LOST_TASK_WAIT_MS;
}

/** Whether the task may have started already; see `startsInTwoSteps`. */
function mayBeRunning(task: Task): boolean {
  return task.desiredState === "running" && wasAssigned(task) && !hasEnded(task);
}

function isLost(task: Task): boolean {
  return task.mayStay === true && !hasEnded(task);
}

function mustBeCancelled(rollout: Rollout, job: Service, nowMs: number): boolean {
  const summary = rollout.taskSummary(job.spec.name);
  if (job.schedule !== undefined || summary === undefined) return false;
  // Removing the job would hide its lost run from the next deployment.
  const hasLostRun = lostRunOf(rollout.view, job) !== undefined;
  if (hasLostRun && !rollout.isRollback) return false;
  if (!rollout.isForced && isJobInProgress(rollout, job)) {
    if (givenUpAtMs(rollout, job) > nowMs) return false;
    if (!hasLostRun) return true;
  }
  const { wanted, completed, running, starting, waiting, lost, lastAttempt } = summary;
  const hasTasks = running.length + starting.length + waiting.length > 0;
  const isOpen = hasTasks || (completed + lost.length < wanted && lastAttempt === undefined);
  if (!rollout.isRollback) return isOpen && isReplaced(rollout, job);
  // A global job would also run on each node that returns or joins.
  return isOpen || (job.spec.mode.type === "global-job" && isReplaced(rollout, job));
}

/** Whether the deployment removes the service, or gives it new tasks. */
export function isReplaced(rollout: Rollout, { spec }: Pick<Service, "spec">): boolean {
  const wanted = rollout.services.get(spec.name);
  try {
    return wanted === undefined || getsNewTasks(rollout, wanted);
  } catch (error) {
    // It needs a network or a secret that does not exist yet.
    if (isControlError(error)) return true;
    throw error;
  }
}
