// The output of the runs of scheduled jobs.
import { setTimeout as pause } from "node:timers/promises";
import type { Client, JobRunJson } from "@waggle/client";
import { messageOf } from "../../errors.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { type FormatOptions, oneLine } from "../../io/output.ts";
import { printLogs } from "./service-logs.ts";

/** After the end of a run, how long its last lines may take. The stream of a lost node would never end. */
const LAST_LINES_WAIT_MS = 5_000;

/** States of tasks that can have output. */
const STARTED = ["running", "complete", "failed", "shutdown"];

/** Prints the output of a run until it ends. Returns the exit code: that of its failed task, or 1 if there is none. */
export async function followRun(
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
      if (Status.State === "pending" && (Status.Err ?? obstacle) !== obstacle)
        io.err(`waiting: ${oneLine((obstacle = Status.Err ?? ""))}\n`);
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
    if (!io.signal.aborted) throw cause;
    throw new Error(`interrupted. The run goes on: see \`swarm-node job history ${name}\`.`, {
      cause,
    });
  } finally {
    over.abort();
  }
}

const RESULTS: Partial<Record<JobRunJson["State"], string>> = {
  "timed-out": "timed out",
  replaced: "was stopped",
};

/** Prints what the tasks of a run have written, one task after the other. A task that cannot be read stops no other. */
export async function printRunLogs(
  client: Client,
  { TaskIDs: ids, Message: message }: JobRunJson,
  { format }: FormatOptions,
  io: CliIo,
): Promise<void> {
  const options = { follow: false, timestamps: false, raw: ids.length === 1, format };
  for (const id of ids)
    await printLogs(client, id, options, io).catch((error: unknown) => {
      warn(error, io);
      process.exitCode = 1;
    });
  if (message !== "") io.err(`the run did not succeed: ${oneLine(message)}\n`);
}

function warn(error: unknown, io: CliIo): void {
  io.err(`the output is incomplete: ${oneLine(messageOf(error))}\n`);
}

/** `4.2s`, `3m5s`, `2h10m`. Empty if the run has not ended. */
export function durationText(run: JobRunJson | undefined): string {
  if (run?.DurationMs === undefined) return "";
  const seconds = Math.round(run.DurationMs / 1_000);
  if (seconds < 60) return `${(run.DurationMs / 1_000).toFixed(1)}s`;
  const minutes = Math.floor(seconds / 60);
  return minutes < 60
    ? `${minutes}m${seconds % 60}s`
    : `${Math.floor(minutes / 60)}h${minutes % 60}m`;
}
