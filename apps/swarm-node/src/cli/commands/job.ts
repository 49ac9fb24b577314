import { InvalidArgumentError } from "commander";
import type { Client, JobJson, JobRunJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import {
  ago,
  byName,
  formatAge,
  formatOption,
  type FormatOptions,
  print,
  renderTable,
} from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { OBJECT_NAME } from "../objects.ts";
import { durationText, followRun, printRunLogs } from "./job-output.ts";

interface RunOptions {
  readonly replace: boolean;
  readonly detach: boolean;
}

/** `job ls | run | history` */
export function addJobCommands(program: CliCommand, io: CliIo): void {
  const job = program.command("job").description("manage the jobs that run on a schedule");
  job
    .command("ls")
    .alias("list")
    .description("list scheduled jobs with their next and last runs")
    .addOption(formatOption())
    .clientAction(async (client, options: FormatOptions) =>
      print((await client.jobs.list()).sort(byName), renderJobs, options, io),
    );
  job
    .command("run")
    .description("start a run now, print its output, and exit with its status")
    .argument("<service>", OBJECT_NAME)
    .option("--replace", "stop a run that is under way", false)
    .option("-d, --detach", "print the number of the run, and do not wait", false)
    .clientAction(async (client, name: string, { replace, detach }: RunOptions) => {
      const begun = await client.jobs.run(name, { replace });
      if (detach) io.out(`${begun.Number}\n`);
      else process.exitCode = await followRun(client, name, begun, io);
    });
  job
    .command("history")
    .description("list the last runs of a job, or print the output of one")
    .argument("<service>", OBJECT_NAME)
    .argument("[run]", "the number of a run, or `last`: print its output", readRun)
    .addOption(formatOption())
    .clientAction(
      async (client, name: string, run: number | "last" | undefined, options: FormatOptions) => {
        if (run === undefined) print(await client.jobs.runs(name), renderRuns, options, io);
        else await printRunLogs(client, await findRun(client, name, run), options, io);
      },
    );
}

function readRun(text: string): number | "last" {
  if (text === "last") return text;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("A run is a number or `last`.");
}

async function findRun(client: Client, name: string, wanted: number | "last"): Promise<JobRunJson> {
  const runs = (await client.jobs.runs(name)).filter(({ State }) => State !== "skipped");
  const found = runs.find((run) => wanted === "last" || run.Number === wanted);
  if (found !== undefined) return found;
  const kept = runs.map((run) => run.Number).join(", ");
  throw new Error(
    kept ? `${name} has no run ${wanted}, only ${kept}.` : `${name} has not run yet.`,
  );
}

function renderJobs(jobs: readonly JobJson[]): string {
  const rows = jobs.map(({ Name, Schedule, NextRunAt: next, LastRun: last }) => [
    Name,
    Schedule.Cron,
    Schedule.TimeZone,
    next === undefined ? "" : `${timeText(next)}, in ${formatAge(Date.parse(next) - Date.now())}`,
    last?.StartedAt === undefined ? "" : ago(last.StartedAt),
    last?.State ?? "",
    durationText(last),
  ]);
  return renderTable(["NAME", "SCHEDULE", "ZONE", "NEXT", "LAST", "RESULT", "DURATION"], rows);
}

function renderRuns(runs: readonly JobRunJson[]): string {
  const rows = runs.map((run) => [
    String(run.Number ?? ""),
    run.ScheduledAt === undefined ? "by hand" : timeText(run.ScheduledAt),
    run.StartedAt === undefined ? "" : ago(run.StartedAt),
    run.State,
    durationText(run),
    run.SkippedUntil === undefined
      ? run.Message
      : `all until ${timeText(run.SkippedUntil)}: ${run.Message}`,
  ]);
  return renderTable(["RUN", "SCHEDULED", "STARTED", "RESULT", "DURATION", "MESSAGE"], rows);
}

/** `2027-03-28 01:00 UTC` */
function timeText(time: string): string {
  return `${time.slice(0, 10)} ${time.slice(11, 16)} UTC`;
}
