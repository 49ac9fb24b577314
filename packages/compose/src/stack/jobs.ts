// The top-level `jobs`. One with a schedule becomes a service with `x-schedule`. The others are not
// deployed: `once` runs them, as `docker compose run` does.
import type { Job, JobSchedule } from "../model/job.ts";
import type { ComposeModel, Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { writtenPath } from "./written-path.ts";

/** How late a run may start, for each `missed_fires`. `skip` allows for an election. */
const DEADLINES = { one: "365d", skip: "30s" };

/** The project whose services include its scheduled jobs, and the job that a command is to run. */
export function withJobsAsServices(project: Project): Project {
  const { model, selected } = project;
  const jobs = Object.entries(model.jobs ?? {})
    .filter(([key, { triggers }]) => triggers.schedule !== undefined || key === selected)
    .map(([key, job]) => [key, serviceOf(job)] as const);
  if (jobs.length === 0) return project;
  return {
    ...project,
    model: { ...model, services: { ...model.services, ...Object.fromEntries(jobs) } },
    locate: (path) => project.locate(writtenPath(model, path)),
    wasRelative: (path) => project.wasRelative(writtenPath(model, path)),
    beganWithPwd: (path) => project.beganWithPwd?.(writtenPath(model, path)) === true,
    referencesAt: (path) => project.referencesAt?.(writtenPath(model, path)) ?? [],
  };
}

function serviceOf({ triggers: { schedule: [first] = [] }, ...job }: Job): Service {
  return {
    ...job,
    deploy: { mode: "replicated-job", resources: {}, placement: {} },
    "x-schedule": first && settingsOf(first),
  };
}

function settingsOf({ cron, timezone, missed_fires = "one" }: JobSchedule): object {
  return { cron, timezone: timezone ?? null, deadline: DEADLINES[missed_fires] };
}

/** Refuses what the swarm's jobs cannot do. `model` is that of {@link withJobsAsServices}. */
export function checkJobs({ jobs = {}, services }: ComposeModel, root: Diagnostics): void {
  const manual = Object.keys(jobs).filter((key) => !Object.hasOwn(services, key));
  if (manual.length > 0) {
    root
      .at("jobs")
      .notice(
        `no deployment starts ${manual.join(", ")}. Run one with \`swarm-node once ${manual[0]}\``,
      );
  }
  for (const [key, job] of Object.entries(jobs)) {
    const report = root.at("jobs", key);
    if (job["x-schedule"] !== undefined) {
      report
        .at("x-schedule")
        .refuse(
          "not supported in a job. Instead, write `triggers.schedule`, or move the job to `services`",
        );
    }
    if (!Object.hasOwn(services, key)) continue;
    checkTriggers(job, report.at("triggers"));
    for (const other of Object.keys(job.depends_on ?? {})) {
      if (!Object.hasOwn(jobs, other)) continue;
      report
        .at("depends_on", other)
        .refuse(
          `not supported: a run does not start the job ${other}. Instead, run both commands in one job`,
        );
    }
  }
}

function checkTriggers({ triggers: { manual, schedule = [] } }: Job, report: Diagnostics): void {
  if (manual === false) {
    report
      .at("manual")
      .refuse("false is not supported: `job run` and `once` can start any job. Instead, remove it");
  }
  if (schedule.length > 1) {
    report
      .at("schedule", 1)
      .refuse(
        'a second schedule is not supported. Instead, list the times in one, such as "0 6,18 * * *", or add a job that `extends` this one',
      );
  }
  if (schedule[0]?.concurrency === "queue") {
    report
      .at("schedule", 0, "concurrency")
      .refuse(
        "queue is not supported. Instead, write forbid, which skips a run while another is in progress",
      );
  }
}
