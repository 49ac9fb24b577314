import type { ServerResponse } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import type { Task } from "@waggle/swarm-state";
import { onAbort } from "@waggle/swarm-state/internal";
import { createStreamWriter, abortSignalOnClose } from "../http/stream-writer.ts";
import { createTimeSlicer } from "../http/time-slicer.ts";
import { LOG_FOLLOW_INTERVAL_MS, LOG_READ_AHEAD_BYTES, LOG_READERS_MAX } from "../limits.ts";
import type { LogLine, LogOptions, LogsPort } from "../ports.ts";
import { DockerLogOutput } from "./docker-output.ts";
import { encodeLogNotice, type LogFormat } from "./encode-lines.ts";
import { type InterruptionOutput, Interruptions } from "./interruptions.ts";
import { LogMerge, type TaskLines } from "./merge.ts";

/** Time for which logs are written before yielding to the event loop. */
const LOG_TURN_MS = 5;

export type LogStreamOptions = Pick<
  LogOptions,
  "stdout" | "stderr" | "follow" | "tail" | "sinceMs" | "text"
> &
  LogFormat;

/** The tasks whose output a client reads. */
export interface LogSource {
  readonly tasks: readonly Task[];
  /** Returns the current tasks while following, or `undefined` if the service was removed. */
  readonly listCurrentTasks: (() => Promise<readonly Task[] | undefined>) | undefined;
}

/** Lines that are merged with those of the tasks. */
export interface OtherLog<T> {
  readonly source: T;
  readonly open: (onBacklog: (lines: number) => void) => TaskLines;
}

/** Encodes lines and failures, and collects them for one write. */
export interface LogOutput<T> extends InterruptionOutput {
  /** Adds a line. Returns whether the buffer can take more. */
  add(source: Task | T, line: LogLine): boolean;
  fail(source: Task | T, error: unknown): void;
  take(): Uint8Array;
}

const timeSlicer = createTimeSlicer(LOG_TURN_MS);

/**
 * Writes the output of all tasks to the response, sorted by time. If one task cannot be read, the
 * others continue, and the stream ends with a message.
 */
export async function streamLogs(
  response: ServerResponse,
  port: LogsPort,
  options: LogStreamOptions & { readonly notices: boolean },
  source: LogSource,
): Promise<void> {
  const output = new DockerLogOutput(options);
  await writeLogs<Task>(response, port, options, { ...source, others: [], output });
  const error = output.finalError();
  if (error !== undefined && !response.destroyed) response.write(encodeLogNotice(error, options));
  response.end();
}

/** Like {@link streamLogs}, but in any output format. Leaves the response open. */
export async function writeLogs<T extends Pick<Task, "id">>(
  response: ServerResponse,
  port: LogsPort,
  options: Omit<LogStreamOptions, keyof LogFormat>,
  source: LogSource & { readonly others: readonly OtherLog<T>[]; readonly output: LogOutput<T> },
): Promise<void> {
  const { others, output } = source;
  const signal = abortSignalOnClose(response);
  const merge = new LogMerge<Task | T>({
    isFollowing: options.follow,
    tail: options.tail,
    onFailure: (task, error) => output.fail(task, error),
  });
  onAbort(signal, () => merge.close());
  const interruptions = new Interruptions(output);
  const read: ReadTask = async (task, count, isLate = false) => {
    const { tail, follow } = options;
    const needsBacklog = count + others.length > 1 && !isLate && (follow || tail !== undefined);
    const onInterruption = (error: unknown): void => {
      if (error === undefined) interruptions.end(task, "resumed");
      else interruptions.begin(task, error);
      merge.notify();
    };
    const open = (onBacklog: (lines: number) => void): TaskLines =>
      port.taskLogs(task, {
        ...options,
        signal,
        tail: isLate ? undefined : tail,
        readAheadBytes: LOG_READ_AHEAD_BYTES / count,
        ...(needsBacklog ? { onBacklog } : {}),
        ...(follow && { onInterruption, waitsForNode: source.listCurrentTasks !== undefined }),
      });
    await merge.read(task, open, { isLate });
    interruptions.end(task, "closed");
    merge.notify();
  };
  const reading = Promise.all([
    (options.follow ? followAll : readAll)(source, read, signal),
    ...others.map((other) => merge.read(other.source, other.open)),
  ]);
  let isOver = false as boolean;
  const over = reading.then(() => {
    isOver = true;
    merge.notify();
  });
  const writer = createStreamWriter(response);
  while (!signal.aborted) {
    merge.take((task, line) => output.add(task, line));
    const bytes = output.take();
    if (bytes.length > 0) {
      await writer.write(bytes);
      await timeSlicer.pause();
    } else if (isOver) break;
    else await merge.changed();
  }
  await over;
}

/**
 * `count`: the number of tasks that are read. `isLate`: the task was created after the client
 * started to follow, so read it from the start.
 */
type ReadTask = (task: Task, count: number, isLate?: boolean) => Promise<void>;

/** Reads a limited number of tasks at a time, oldest first. */
async function readAll({ tasks }: LogSource, read: ReadTask, signal: AbortSignal): Promise<void> {
  const assigned = tasks.filter(wasAssigned).sort((a, b) => a.createdAtMs - b.createdAtMs);
  const waiting = assigned.values();
  await Promise.all(
    Array.from({ length: LOG_READERS_MAX }, async () => {
      for (const task of waiting) if (!signal.aborted) await read(task, assigned.length);
    }),
  );
}

/**
 * Reads all tasks concurrently, and new ones that `later` returns. Ends when `later` is absent or
 * returns `undefined`, and all tasks have ended.
 */
async function followAll(source: LogSource, read: ReadTask, signal: AbortSignal): Promise<void> {
  const reading = new Set<Promise<void>>();
  let seen = new Set<string>();
  let current: readonly Task[] | undefined = source.tasks;
  for (let isLate = false; current !== undefined && !signal.aborted; isLate = true) {
    const assigned = current.filter(wasAssigned);
    for (const task of assigned) {
      if (seen.has(task.id)) continue;
      const done = read(task, assigned.length, isLate).finally(() => reading.delete(done));
      reading.add(done);
    }
    seen = new Set(assigned.map((task) => task.id));
    if (source.listCurrentTasks === undefined) break;
    await pause(LOG_FOLLOW_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    current = await source.listCurrentTasks().catch(() => current);
  }
  await Promise.all(reading);
}

/** A task without a node has no output. */
function wasAssigned(task: Task): boolean {
  return task.nodeId !== "";
}
