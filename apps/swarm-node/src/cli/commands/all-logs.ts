// Prints the logs of several services concurrently.
import { setTimeout as sleep } from "node:timers/promises";
import { type FoundLineJson, type Client, isClientError } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { describeError, oneLine } from "../../io/output.ts";
import { readTime } from "../arguments.ts";
import type { LogOptions } from "./log-output.ts";
import { printLogs } from "./service-logs.ts";

/** How often `logs --follow` polls for new services, and reopens broken streams. */
const LOGS_POLL_INTERVAL_MS = 2_000;

/** A service or a task. */
interface Source {
  readonly ID: string;
}

interface Selection {
  readonly sources: readonly Source[];
  /** Lists the sources again. A deployment may have added or replaced some. */
  readonly list: () => Promise<readonly Source[]>;
}

/**
 * Prints the logs of all sources. With `follow`, continues until Ctrl-C, or until no source is
 * left.
 */
export async function printAllLogs(
  client: Client,
  selection: Selection,
  given: LogOptions,
  io: CliIo,
): Promise<void> {
  const options = { warnings: new Set<string>(), ...given };
  if (options.follow) return followLogs(client, selection, options, io);
  const reads = selection.sources.map(({ ID }) => printLogs(client, ID, options, io));
  // Let all reads finish before throwing, so that one failure does not hide the other services'
  // logs.
  await Promise.allSettled(reads);
  await Promise.all(reads);
}

/**
 * Follows logs, picks up new services, and reopens broken streams. A service's stream already
 * includes its new tasks.
 */
async function followLogs(
  client: Client,
  { sources, list }: Selection,
  options: LogOptions,
  io: CliIo,
): Promise<void> {
  const over = new AbortController();
  const signal = AbortSignal.any([io.signal, over.signal]);
  const reading = new Map<string, Promise<void>>();
  /** By source, the time of the newest line. */
  const newest = new Map<string, string>();
  let lastProblem = "";
  const report = (error: unknown): void => {
    if (isClientError(error) && [401, 403].includes(error.status)) over.abort(error);
    const problem = oneLine(describeError(error));
    if (!signal.aborted && problem !== lastProblem) io.err(`Trying again, because ${problem}\n`);
    lastProblem = problem;
  };
  const read = (id: string): Promise<void> => {
    const resumeAt = newest.get(id);
    const includes = (line: FoundLineJson): boolean => {
      if (line.time > (newest.get(id) ?? "")) newest.set(id, line.time);
      return line.time > (resumeAt ?? "") && options.includes?.(line) !== false;
    };
    const tail = sources.some(({ ID }) => ID === id) ? (options.tail ?? "all") : "all";
    const from =
      resumeAt === undefined ? { tail } : { tail: "all" as const, since: readTime(resumeAt) };
    return printLogs(client, id, { ...options, ...from, includes }, { ...io, signal })
      .catch(report)
      .finally(() => reading.delete(id));
  };
  let current = sources;
  while (!signal.aborted && (current.length > 0 || reading.size > 0)) {
    for (const { ID: id } of current) if (!reading.has(id)) reading.set(id, read(id));
    await sleep(LOGS_POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    if (!io.signal.aborted) {
      current = await list().catch((error: unknown) => (report(error), current));
    }
  }
  await Promise.all(reading.values());
  over.signal.throwIfAborted();
}
