import type { IncomingMessage } from "node:http";
import { ExecutorError } from "../../errors.ts";
import { logSlicer } from "../../execution/time-slicers.ts";
import type { LogLine, LogOptions } from "../../executor.ts";
import type { EngineClient } from "../engine/client.ts";
import { toTruncationError } from "../engine/connection.ts";
import type { Container } from "../engine/container.ts";
import { inspectContainer, pathOf } from "../engine/containers.ts";
import { isEngineUnreachable, isRefusal, toStepError } from "../engine/errors.ts";
import { BACKLOG_BYTES_MAX, LINE_OVERHEAD_BYTES, RESUMED_LINES_MAX } from "../limits.ts";
import { createRepeatFinder, joinLines, type StampedLine } from "./lines.ts";
import { framedPayloads, terminalPayloads } from "./payloads.ts";

/**
 * When a followed log is rotated, Engines before API 1.42 send the first lines of the new file
 * twice.
 */
const ROTATION_FIXED_SINCE = 42;

export interface ReadLogOptions {
  readonly engine: EngineClient;
  readonly name: string;
  /** A container whose output comes first, unless only the last lines are wanted. */
  readonly previousName: string;
  readonly watch: {
    /**
     * Resolves with the container when `isWanted` returns true for it. `undefined` means that it
     * does not exist.
     */
    until(
      isWanted: (container: Container | undefined) => boolean,
      signal: AbortSignal,
    ): Promise<Container | undefined>;
  };
  readonly options: LogOptions;
}

/** The position up to which a log was read, to continue there after a lost connection. */
interface Position {
  readonly stamp: string;
  /** Number of lines read with this timestamp, since several lines can have the same. */
  readonly lines: number;
  /**
   * Lines to read from the end. Without it, the Engine reads the whole log to find the position.
   */
  readonly linesMax?: number;
}

/**
 * Reads the output of a container. With `follow`, waits for the container to start, and continues
 * after a restart of the Engine.
 * @throws ExecutorError `logs-invalid`; `spec-unsupported` if the task's log driver does not
 *   support reading.
 */
export async function* readContainerLog(read: ReadLogOptions): AsyncGenerator<LogLine> {
  const { follow, signal, tail, untilMs = Infinity } = read.options;
  if (tail !== undefined && (!Number.isSafeInteger(tail) || tail < 0)) {
    throw new ExecutorError("logs-invalid", "tail must be an integer from 0");
  }
  try {
    if (tail === undefined) yield* readPrevious(read);
    const container = await read.watch.until(
      (found) => !follow || (found !== undefined && found.status !== "created"),
      signal,
    );
    if (container === undefined) return;
    let position: Position | undefined;
    if (tail !== undefined && read.options.onBacklog !== undefined) {
      const backlog = await readBacklog(read, container);
      read.options.onBacklog(backlog.count);
      for (const line of backlog.lines) {
        position = { ...advance(position, line), linesMax: RESUMED_LINES_MAX };
        yield withoutStamp(line);
      }
      if (backlog.isComplete && !follow) return;
    }
    for (;;) {
      try {
        for await (const line of linesFrom(read, container, position)) {
          position = advance(position, line);
          if (line.timestampMs >= untilMs) return;
          yield withoutStamp(line);
        }
        return;
      } catch (error) {
        if (signal.aborted || !follow || !isEngineUnreachable(error)) throw error;
      }
      // Resolves when the Engine responds again.
      await read.watch.until(() => true, signal);
    }
  } catch (error) {
    if (signal.aborted) return;
    if (isRefusal(error, 404, /no such container/i)) return;
    throw toStepError(error, "spec-unsupported", "reading the log failed: ");
  }
}

/** Reads the output of the run before the last restart. */
export async function* readPrevious(
  read: Omit<ReadLogOptions, "name" | "watch">,
): AsyncGenerator<LogLine> {
  const { engine, previousName: name, options } = read;
  // An Engine that does not respond is dealt with for the current container.
  const container = await inspectContainer(engine, name, options).catch(() => undefined);
  if (container === undefined) return;
  const previous = { ...read, name, options: { ...options, follow: false } };
  for await (const line of linesFrom(previous, container, undefined)) yield withoutStamp(line);
}

/** The lines that exist now. */
interface Backlog {
  readonly count: number;
  /** Empty if they take too much memory. Then read them once more. */
  readonly lines: readonly StampedLine[];
  readonly isComplete: boolean;
}

/** Reads all existing lines to count them, since the Engine does not report their number. */
async function readBacklog(read: ReadLogOptions, container: Container): Promise<Backlog> {
  const existing = { ...read, options: { ...read.options, follow: false } };
  let lines: StampedLine[] = [];
  let bytes = 0;
  let count = 0;
  for await (const line of linesFrom(existing, container, undefined)) {
    count += 1;
    bytes += line.text.length + (line.attributes?.length ?? 0) + LINE_OVERHEAD_BYTES;
    if (bytes <= BACKLOG_BYTES_MAX) lines.push(line);
    else lines = [];
  }
  return { count, lines, isComplete: bytes <= BACKLOG_BYTES_MAX };
}

function withoutStamp({ stream, timestampMs, text, attributes }: StampedLine): LogLine {
  return attributes === undefined
    ? { stream, timestampMs, text }
    : { stream, timestampMs, text, attributes };
}

async function* linesFrom(
  read: Omit<ReadLogOptions, "watch">,
  container: Container,
  position: Position | undefined,
): AsyncGenerator<StampedLine> {
  const { hasTerminal, hasLogAttributes } = container;
  const mayRepeat = read.options.follow && (await read.engine.apiMinor()) < ROTATION_FIXED_SINCE;
  const isRepeated = mayRepeat ? createRepeatFinder() : () => false;
  const body = await open(read, hasLogAttributes, position);
  const chunks = timeSliced(body);
  const payloads = hasTerminal
    ? terminalPayloads(chunks, hasLogAttributes)
    : framedPayloads(chunks);
  let known = position?.lines ?? 0;
  try {
    for await (const line of joinLines(payloads, hasLogAttributes)) {
      // The Engine repeats the lines with the requested timestamp.
      if (line.stamp === position?.stamp && known > 0) known -= 1;
      else if (!isRepeated(line)) yield line;
    }
  } catch (error) {
    throw toTruncationError(error);
  } finally {
    body.destroy();
  }
}

async function* timeSliced(body: IncomingMessage): AsyncGenerator {
  for await (const chunk of body) {
    await logSlicer.pause();
    yield chunk;
  }
}

function open(
  read: Omit<ReadLogOptions, "watch">,
  hasAttributes: boolean,
  position: Position | undefined,
): Promise<IncomingMessage> {
  const { stdout, stderr, follow, tail, sinceMs, untilMs, signal } = read.options;
  const since =
    position === undefined ? sinceMs && secondsOf(sinceMs) : secondsOfStamp(position.stamp);
  return read.engine.stream("GET", `${pathOf(read.name)}/logs`, {
    query: {
      stdout: Number(stdout),
      stderr: Number(stderr),
      timestamps: 1,
      details: hasAttributes ? 1 : undefined,
      follow: Number(follow),
      since,
      until: untilMs && secondsOf(untilMs),
      tail: position === undefined ? tail : position.linesMax,
    },
    signal,
  });
}

function advance(position: Position | undefined, { stamp }: StampedLine): Position {
  return { stamp, lines: position?.stamp === stamp ? position.lines + 1 : 1 };
}

function secondsOf(ms: number): string {
  const whole = Math.floor(ms);
  return `${Math.floor(whole / 1000)}.${String(whole % 1000).padStart(3, "0")}000000`;
}

/** Converts an RFC 3339 timestamp to Unix seconds with nine decimal places. */
function secondsOfStamp(stamp: string): string {
  const fraction = /\.(\d{1,9})/.exec(stamp)?.[1] ?? "0";
  return `${Math.floor(Date.parse(stamp) / 1000)}.${fraction.padEnd(9, "0")}`;
}
