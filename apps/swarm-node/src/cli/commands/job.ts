import { setTimeout as pause } from "node:timers/promises";
import { InvalidArgumentError } from "commander";
import type { Client, JobJson, JobRunJson } from "@waggle/client";
import { messageOf } from "../../errors.ts";
import { type CliIo, explainInterrupt, type FormatOptions, print } from "../../io/cli-io.ts";
import { ago, byName, formatAge, oneLine } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";
import { OBJECT_NAME } from "../objects.ts";
import { printLogs } from "./service-logs.ts";

type Run = number | "last";

interface RunOptions {
  readonly replace: boolean;
  readonly detach: boolean;
}

/** `job ls | run | history` */
export function addJobCommands(program: CliCommand, io: CliIo): void {
  const job = program.subcommand("job", "manage scheduled jobs");
  job
    .listCommand("list scheduled jobs with their next and last runs")
    .printAction(renderJobs, async (client) => (await client.jobs.list()).sort(byName));
  job
    .subcommand("run", "run a job now, print its output, and exit with its status")
    .argument("<service>", OBJECT_NAME)
    .flag("--replace", "stop a run in progress first")
    .flag("-d, --detach", "print the run number, and do not wait")
    .clientAction(async (client, name: string, { replace, detach }: RunOptions) => {
      const begun = await client.jobs.run(name, { replace });
      if (detach) io.out(`${begun.Number}\n`);
      else process.exitCode = await followRun(client, name, begun, io);
    });
  job
    .subcommand("history", "list a job's recent runs, or print the output of one")
    .argument("<service>", OBJECT_NAME)
    .argument("[run]", "run number, or `last`, whose output to print", readRun)
    .tableOption()
    .formatOption()
    .clientAction(async (client, name: string, run: Run | undefined, options: FormatOptions) => {
      if (run === undefined) print(await client.jobs.runs(name), renderRuns, options, io);
      else await printRunLogs(client, await findRun(client, name, run), options, io);
    });
}

function readRun(text: string): Run {
  if (text === "last") return text;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("A run is a number or `last`.");
}

async function findRun(client: Client, name: string, wanted: Run): Promise<JobRunJson> {
  const runs = (await client.jobs.runs(name)).filter(({ State }) => State !== "skipped");
  const found = runs.find((run) => wanted === "last" || run.Number === wanted);
  if (found !== undefined) return found;
  const kept = runs.map((run) => run.Number).join(", ");
  throw new Error(
    kept ? `${name} has no run ${wanted}, only ${kept}.` : `${name} has not run yet.`,
  );
}

function renderJobs(jobs: readonly JobJson[], options?: TableOptions): string {
  const rows = jobs.map(({ Name, Schedule, NextRunAt: next, LastRun: last }) => [
    Name,
    Schedule.Cron,
    Schedule.TimeZone,
    next === undefined ? "" : `${timeText(next)}, in ${formatAge(Date.parse(next) - Date.now())}`,
    last?.StartedAt === undefined ? "" : ago(last.StartedAt),
    last?.State ?? "",
    durationText(last),
  ]);
  return renderTable(
    ["NAME", "SCHEDULE", "ZONE", "NEXT", "LAST", "RESULT", "DURATION"],
    rows,
    options,
  );
}

function renderRuns(runs: readonly JobRunJson[], options?: TableOptions): string {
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
  return renderTable(
    ["RUN", "SCHEDULED", "STARTED", "RESULT", "DURATION", "MESSAGE"],
    rows,
    options,
  );
}

/** Formats a time as `2027-03-28 01:00 UTC`. */
function timeText(time: string): string {
  return `${time.slice(0, 10)} ${time.slice(11, 16)} UTC`;
}

/**
 * How long to wait for the remaining output after a run has ended. The log stream of a lost node
 * would never end.
 */
const LAST_LINES_WAIT_MS = 5_000;

/** States of tasks that can have output. */
const STARTED = ["running", "complete", "failed", "shutdown"];

/**
 * Prints the output of a run until it ends. Returns 0 if it succeeded, and otherwise the failed
 * task's exit code, or 1 if that is unknown.
 */
async function followRun(
  client: Client,
  name: string,
  begun: JobRunJson,
  io: CliIo,
): Promise<number> {
  const subject = `run ${begun.Number} of ${name}`;
  io.err(`${subject} has started\n`);
  const { Mode: mode } = (await client.services.inspect(name)).Spec;
  const options = { follow: true, timestamps: false, format: "table" } as const;
  const raw = mode.ReplicatedJob?.TotalCompletions === 1;
  const over = new AbortController();
  const streams = new Map<string, Promise<void>>();
  let obstacle = "";
  const onProgress = async ({ TaskIDs: ids }: JobRunJson): Promise<void> => {
    const id = ids.filter((each) => !streams.has(each));
    if (id.length === 0) return;
    for (const { ID, Status } of await client.tasks.list({ filters: { id } }).catch(() => [])) {
      if (Status.State === "pending" && (Status.Err ?? obstacle) !== obstacle) {
        io.err(`waiting: ${oneLine((obstacle = Status.Err ?? ""))}\n`);
      }
      if (!STARTED.includes(Status.State)) continue;
      const printed = printLogs(client, ID, { ...options, raw }, { ...io, signal: over.signal });
      streams.set(
        ID,
        printed.catch((error: unknown) => warn(error, io)),
      );
    }
  };
  try {
    const run = await client.jobs.waitForRun(name, begun, { onProgress, signal: io.signal });
    const late = pause(LAST_LINES_WAIT_MS, undefined, { ref: false });
    await Promise.race([Promise.all(streams.values()), late]);
    const why = run.Message && `: ${oneLine(run.Message)}`;
    io.err(`${subject} ${RESULTS[run.State] ?? run.State} after ${durationText(run)}${why}\n`);
    return run.State === "succeeded" ? 0 : Math.max(run.ExitCode ?? 1, 1);
  } catch (cause) {
    const message = `interrupted. The run continues: see \`swarm-node job history ${name}\`.`;
    return explainInterrupt(io, message)(cause);
  } finally {
    over.abort();
  }
}

const RESULTS: Partial<Record<JobRunJson["State"], string>> = {
  "timed-out": "timed out",
  replaced: "was stopped",
};

/** Prints the logs of a run, one task at a time. Continues if a task's log cannot be read. */
async function printRunLogs(
  client: Client,
  { TaskIDs: ids, Message: message }: JobRunJson,
  { format }: FormatOptions,
  io: CliIo,
): Promise<void> {
  const options = { follow: false, timestamps: false, raw: ids.length === 1, format };
  for (const id of ids) {
    await printLogs(client, id, options, io).catch((error: unknown) => {
      warn(error, io);
      process.exitCode = 1;
    });
  }
  if (message !== "") io.err(`the run did not succeed: ${oneLine(message)}\n`);
}

function warn(error: unknown, io: CliIo): void {
  io.err(`the output is incomplete: ${oneLine(messageOf(error))}\n`);
}

/** `4.2s`, `3m5s`, `2h10m`. Empty if the run has not ended. */
function durationText(run: JobRunJson | undefined): string {
  if (run?.DurationMs === undefined) return "";
  const seconds = Math.round(run.DurationMs / 1_000);
  if (seconds < 60) return `${(run.DurationMs / 1_000).toFixed(1)}s`;
  const minutes = Math.floor(seconds / 60);
  return minutes < 60
    ? `${minutes}m${seconds % 60}s`
    : `${Math.floor(minutes / 60)}h${minutes % 60}m`;
}
