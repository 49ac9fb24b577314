// The record of a scheduled job's runs. Each function returns the changed service.
import type { JobRun, Schedule, Service, SkippedTimes, TimeSpan, View } from "@waggle/swarm-state";
import { KEPT_RUNS_MAX, openRunOf } from "@waggle/swarm-state/internal";

/** A service with a schedule. */
export type ScheduledJob = Service & { readonly schedule: Schedule };

/** One moment by both clocks of the leader. */
export interface LeaderTime {
  /** By the clock of the state, which never goes back. It measures durations. */
  readonly nowMs: number;
  /** By the system clock, which schedules follow. */
  readonly systemMs: number;
}

/** How a run has ended. */
export type RunEnd = Pick<JobRun, "state" | "message" | "failedTaskId" | "exitCode">;

/** Why scheduled occurrences were skipped, for users. */
export const SKIP_REASONS: Readonly<Record<SkippedTimes["reason"], string>> = {
  overlap: "the run before had not ended",
  missed: "the swarm had no leader in time, or the leader's clock jumped",
  paused: "the job was scaled to 0",
};

export function isScheduledJob(service: Service | undefined): service is ScheduledJob {
  return service?.schedule !== undefined;
}

export function scheduledJobs(view: View): ScheduledJob[] {
  const modes = ["replicated-job", "global-job"];
  return modes.flatMap((mode) => [...view.listBy("service", "mode", mode)]).filter(isScheduledJob);
}

/** Whether the service is a scheduled job without a run under way. */
export function isBetweenRuns(service: Service): boolean {
  return service.schedule !== undefined && openRunOf(service) === undefined;
}

/** The run that {@link startRun} starts. */
export function nextRun(job: ScheduledJob, at: LeaderTime, scheduledAtMs?: number): JobRun {
  const iteration = (job.jobStatus?.iteration ?? 0) + 1;
  return { iteration, state: "running", scheduledAtMs, startedAtMs: at.systemMs, message: "" };
}

/**
 * Starts a run, which replaces the one under way. The orchestrator then stops and creates the
 * tasks.
 */
export function startRun(job: ScheduledJob, at: LeaderTime, scheduledAtMs?: number): ScheduledJob {
  const run = nextRun(job, at, scheduledAtMs);
  const { iteration } = run;
  const ended = endRun(job, at, { state: "replaced", message: `run ${iteration} replaced it` });
  return {
    ...withSchedule(job, { runs: [...ended.schedule.runs, run].slice(-KEPT_RUNS_MAX) }),
    jobStatus: { iteration, startedAtMs: at.nowMs },
  };
}

/** Ends the run under way, if there is one. The orchestrator then stops its tasks. */
export function endRun(job: ScheduledJob, at: LeaderTime, end: RunEnd): ScheduledJob {
  const open = openRunOf(job);
  if (open === undefined) return job;
  const durationMs = Math.max(0, at.nowMs - (job.jobStatus?.startedAtMs ?? at.nowMs));
  return withSchedule(job, {
    runs: job.schedule.runs.with(-1, { ...open, ...end, durationMs }),
    ...(end.state === "succeeded" && { lastSuccessAtMs: at.systemMs }),
  });
}

/** Records scheduled occurrences that start no run. */
export function skipTimes(
  job: ScheduledJob,
  reason: SkippedTimes["reason"],
  { fromMs, toMs }: TimeSpan,
): ScheduledJob {
  const { runs, skipped } = job.schedule;
  const afterIteration = runs.at(-1)?.iteration ?? 0;
  const last = skipped.at(-1);
  const continues =
    last?.reason === reason && last.afterIteration === afterIteration && last.toMs < fromMs;
  return withSchedule(job, {
    skipped: continues
      ? skipped.with(-1, { ...last, toMs })
      : [...skipped, { fromMs, toMs, reason, afterIteration }].slice(-KEPT_RUNS_MAX),
  });
}

export function withSchedule(job: ScheduledJob, change: Partial<Schedule>): ScheduledJob {
  return { ...job, schedule: { ...job.schedule, ...change } };
}

/** When the run under way reaches its time limit, by the clock of the state. */
export function timeLimitOf({ schedule, jobStatus }: ScheduledJob): number {
  if (openRunOf({ schedule }) === undefined) return Infinity;
  return (jobStatus?.startedAtMs ?? 0) + (schedule.spec.timeoutMs ?? Infinity);
}
