import { type Connection, encodeFilters } from "./connection.ts";
import { ClientError, parseJson } from "./errors.ts";
import { type Output, readFrames, readLines } from "./frames.ts";
import type { CallOptions, ListOptions } from "./options.ts";
import type { EventJson } from "./types/objects.ts";

/** A date, or Unix seconds as text with up to nine decimals. */
export type Time = Date | string;

/** Which lines of a log to read. The signal ends the stream without an error. */
export interface LogOptions extends CallOptions {
  /** Whether to wait for new lines. */
  readonly follow?: boolean | undefined;
  /** The number of most recent lines, across all tasks. Default: all. */
  readonly tail?: number | undefined;
  readonly since?: Time | undefined;
}

/** Which lines of a task's log to read. */
export interface TaskLogOptions extends LogOptions {
  /** Whether the manager masks the task's secrets and its stack's stored variables. */
  readonly masked?: boolean | undefined;
}

/** A line that a task wrote. */
export interface LogLine {
  readonly stream: Output["stream"];
  /** RFC 3339. */
  readonly time: string;
  readonly taskId: string;
  readonly nodeId: string;
  /** Without the line end. */
  readonly text: string;
}

/** Which events to read. The signal ends the stream without an error. */
export interface EventOptions extends ListOptions {
  /** Default: now. */
  readonly since?: Time | undefined;
  /** Default: the stream does not end. */
  readonly until?: Time | undefined;
}

/** An event of the swarm, or of the node's Docker Engine. */
export interface EventMessage extends EventJson {
  /** Unix seconds with nine decimals. As `since`, it continues a stream with this event. */
  readonly exactTime: string;
  /** The event as the node sent it. */
  readonly json: string;
}

/** The time, then the attributes sorted by key, then the text. */
const LOG_LINE = /^(\S+) \S*?swarm\.node\.id=(\w*)\S*?swarm\.task\.id=(\w+)\S* (.*?)\n?$/s;

/** Reads and parses the lines of the log endpoint at `path`. */
export async function* readLogs(
  http: Connection,
  path: string,
  options: TaskLogOptions = {},
): AsyncGenerator<LogLine> {
  const { follow, tail, since, masked } = options;
  const query = {
    stdout: 1,
    stderr: 1,
    details: 1,
    timestamps: 1,
    follow,
    tail,
    masked,
    since: toUnixSeconds(since),
  };
  try {
    const { response, chunks } = await http.open("GET", path, { ...options, query });
    // Tasks with a terminal have one stream, without frames.
    if (response.headers["content-type"] === "application/vnd.docker.raw-stream") {
      for await (const line of readLines(chunks)) yield logLineOf("stdout", line);
    } else {
      for await (const { stream, data } of readFrames(chunks)) {
        yield logLineOf(stream, data.toString());
      }
    }
  } catch (error) {
    if (options.signal?.aborted !== true) throw error;
  }
}

function logLineOf(stream: Output["stream"], line: string): LogLine {
  const [, time, nodeId = "", taskId = "", text = ""] = LOG_LINE.exec(line) ?? [];
  // Other lines are errors of the node.
  if (time === undefined) throw new ClientError("refused", line.trim());
  return { stream, time, taskId, nodeId, text };
}

export async function* readEvents(
  http: Connection,
  options: EventOptions = {},
): AsyncGenerator<EventMessage> {
  const { since, until, filters } = options;
  const query = {
    since: toUnixSeconds(since),
    until: toUnixSeconds(until),
    filters: encodeFilters(filters),
  };
  try {
    for await (const json of readLines(http.stream("GET", "/events", { ...options, query }))) {
      const event = parseJson(json) as EventJson;
      const decimals = /\d{9}(?=\}$)/.exec(json)?.[0] ?? "000000000";
      yield { ...event, exactTime: `${event.time}.${decimals}`, json };
    }
  } catch (error) {
    if (options.signal?.aborted !== true) throw error;
  }
}

export function toUnixSeconds(time: Time | undefined): string | undefined {
  return time instanceof Date ? (time.getTime() / 1_000).toFixed(3) : time;
}
