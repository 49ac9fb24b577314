import type { Task } from "@waggle/swarm-state";
import { speaksAtLeast } from "../http/api-version.ts";
import type { ApiVersion } from "../http/exchange.ts";
import { toFixedWidthTime } from "../json/times.ts";
import { LOG_WRITE_BYTES } from "../limits.ts";
import type { LogLine } from "../ports.ts";

/*
 * Docker's multiplexed stream. One frame is one whole line:
 *
 *   0     stream
 *   1..3  zero
 *   4..7  length of the payload in bytes, big-endian
 *   8..   payload: `[timestamp ][details ]text`, line end included
 */
const HEADER_BYTES = 8;
const LINE_END = Buffer.from("\n");

const STREAMS = { stdout: 1, stderr: 2, systemError: 3 } as const;

/** The format that the client wants. */
export interface LogFormat {
  /** Whether the task has a terminal. Its output is sent without frames. */
  readonly tty: boolean;
  readonly timestamps: boolean;
  /** Whether each line starts with its attributes, and the ids of node, service and task. */
  readonly details: boolean;
}

/** Encodes lines, and collects them for one write. */
export interface LineEncoder {
  /** Adds a line. Returns whether the buffer can take more. */
  add(task: Task, line: LogLine): boolean;
  /** Returns the collected lines and removes them. Empty if there are none. */
  take(): Uint8Array;
}

export function createLineEncoder(shape: LogFormat): LineEncoder {
  let parts: Uint8Array[] = [];
  let length = 0;
  const timestamp = createTimestamps();
  const details = createDetails();
  return {
    add: (task, { stream, timestampMs, text, attributes = "" }) => {
      const time = shape.timestamps ? timestamp(timestampMs) : "";
      const prefix = shape.details ? `${time}${details(task, attributes)}` : time;
      const start = startOfLine(shape.tty ? undefined : STREAMS[stream], prefix, text.length + 1);
      parts.push(start, text, LINE_END);
      length += start.length + text.length + 1;
      return length < LOG_WRITE_BYTES;
    },
    take: () => {
      const bytes = Buffer.concat(parts, length);
      parts = [];
      length = 0;
      return bytes;
    },
  };
}

/** Encodes a message of the server itself. The docker command prints it as an error and ends. */
export function encodeLogNotice(text: string, { tty }: Pick<LogFormat, "tty">): Uint8Array {
  const bytes = Buffer.from(text);
  return tty ? bytes : encodeFrame("systemError", bytes);
}

export function encodeFrame(stream: keyof typeof STREAMS, data: Uint8Array): Uint8Array {
  return Buffer.concat([startOfLine(STREAMS[stream], "", data.length), data]);
}

/** The content type of output. Old clients know only one, with or without frames. */
export function streamType(version: ApiVersion, tty: boolean): string {
  return `application/vnd.docker.${!tty && speaksAtLeast(version, 42) ? "multiplexed" : "raw"}-stream`;
}

function startOfLine(stream: number | undefined, prefix: string, textBytes: number): Buffer {
  const headerBytes = stream === undefined ? 0 : HEADER_BYTES;
  const start = Buffer.allocUnsafe(headerBytes + prefix.length);
  if (stream !== undefined) {
    start.writeUInt32BE(stream * 0x1_00_00_00, 0);
    start.writeUInt32BE(prefix.length + textBytes, 4);
  }
  start.write(prefix, headerBytes, "latin1");
  return start;
}

/**
 * Returns a timestamp formatter with a cache, because consecutive lines often have the same time.
 */
export function createTimestamps(): (ms: number) => string {
  let lastMs = Number.NaN;
  let last = "";
  return (ms) => {
    if (ms !== lastMs) {
      lastMs = ms;
      last = `${toFixedWidthTime(ms).replace("Z", "000000Z")} `;
    }
    return last;
  };
}

/**
 * Returns an attribute formatter with a cache, because a task's lines usually have the same
 * attributes.
 */
function createDetails(): (task: Task, attributes: string) => string {
  const known = new WeakMap<Task, { readonly attributes: string; readonly details: string }>();
  return (task, attributes) => {
    const before = known.get(task);
    if (before?.attributes === attributes) return before.details;
    const details = `${detailsOf(task, attributes)} `;
    known.set(task, { attributes, details });
    return details;
  };
}

/** Sorted by key. The ids need no escaping, and replace attributes with their keys. */
function detailsOf(task: Task, attributes: string): string {
  const pairs = attributes.match(/[^\s,]+/g) ?? [];
  const ids = [
    `com.docker.swarm.node.id=${task.nodeId}`,
    `com.docker.swarm.service.id=${task.serviceId}`,
    `com.docker.swarm.task.id=${task.id}`,
  ];
  const byKey = new Map([...pairs, ...ids].map((pair) => [pair.split("=", 1).join(), pair]));
  return [...byKey.keys()]
    .sort()
    .map((key) => byKey.get(key))
    .join(",");
}
