import type { JobJson, JobRunJson } from "@waggle/client";
import type { JobView, RunView } from "@waggle/swarm-manager";
import { toTime } from "../json/times.ts";
import { visibleText } from "../json/visible-text.ts";

export function writeJob(job: JobView): JobJson {
  const { spec, nextAtMs, lastRun, lastSuccessAtMs } = job;
  return {
    ID: job.id,
    Name: job.name,
    Stack: job.stack,
    Schedule: {
      Cron: spec.cron,
      TimeZone: spec.timeZone,
      Overlap: spec.overlap,
      OnLost: spec.onLost,
      TimeoutMs: spec.timeoutMs,
      DeadlineMs: spec.deadlineMs,
    },
    NextRunAt: timeOf(nextAtMs),
    LastRun: lastRun && writeRun(lastRun),
    LastSuccessAt: timeOf(lastSuccessAtMs),
  };
}

export function writeRun({ run, message, taskIds }: RunView): JobRunJson {
  const common = { Message: visibleText(message), TaskIDs: taskIds };
  if ("reason" in run) {
    const SkippedUntil = run.toMs === run.fromMs ? undefined : toTime(run.toMs);
    return { State: "skipped", ScheduledAt: toTime(run.fromMs), SkippedUntil, ...common };
  }
  return {
    Number: run.iteration,
    State: run.state,
    ScheduledAt: timeOf(run.scheduledAtMs),
    StartedAt: toTime(run.startedAtMs),
    DurationMs: run.durationMs,
    ExitCode: run.exitCode,
    ...common,
  };
}

function timeOf(atMs: number | undefined): string | undefined {
  return atMs === undefined ? undefined : toTime(atMs);
}
