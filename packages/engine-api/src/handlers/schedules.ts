import type { JobJson, JobRunJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { JobView, RunView } from "@waggle/swarm-manager";
import { requireControl } from "../control/control.ts";
import { json, listOf } from "../http/exchange.ts";
import { strictBooleanParameter } from "../http/query.ts";
import { toOptionalTime, toTime } from "../json/times.ts";
import { escapeControls } from "../json/escape-controls.ts";
import { findId } from "../lookups/objects.ts";
import type { Router } from "../server/router.ts";

/** Scheduled jobs. Not part of Docker's API. `:id` names a service. */
export function addScheduleHandlers(router: Router): void {
  router.serve(endpoints.listJobs, "read", async ({ ports }) =>
    listOf(await requireControl(ports).listJobs(), toJobJson),
  );
  router.serve(endpoints.listJobRuns, "read", async ({ ports, params }) => {
    const control = requireControl(ports);
    const id = await findId(control, "service", params.id);
    return listOf(await control.listRuns(id), toJobRunJson);
  });
  router.serve(endpoints.runJob, "deploy", async ({ ports, params, query }) => {
    const control = requireControl(ports);
    const replace = strictBooleanParameter(query, "replace");
    const id = await findId(control, "service", params.id);
    const run = await control.runJob({ id, replace });
    return json(toJobRunJson({ run, message: "", taskIds: [] }));
  });
}

function toJobJson(job: JobView): JobJson {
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
    NextRunAt: toOptionalTime(nextAtMs),
    LastRun: lastRun && toJobRunJson(lastRun),
    LastSuccessAt: toOptionalTime(lastSuccessAtMs),
  };
}

function toJobRunJson({ run, message, taskIds }: RunView): JobRunJson {
  const common = { Message: escapeControls(message), TaskIDs: taskIds };
  if ("reason" in run) {
    const SkippedUntil = run.toMs === run.fromMs ? undefined : toTime(run.toMs);
    return { State: "skipped", ScheduledAt: toTime(run.fromMs), SkippedUntil, ...common };
  }
  return {
    Number: run.iteration,
    State: run.state,
    ScheduledAt: toOptionalTime(run.scheduledAtMs),
    StartedAt: toTime(run.startedAtMs),
    DurationMs: run.durationMs,
    ExitCode: run.exitCode,
    ...common,
  };
}
