import * as z from "zod";
import type { LogLine } from "@waggle/swarm-state";
import { LOG_SEARCH_TEXT_BYTES_MAX } from "@waggle/swarm-state/internal";
import { NodeError } from "../../base/errors.ts";
import { decodeJson } from "../../peer/json.ts";
import { LOG_FRAME_BYTES_MAX, LOG_FRAMES_IN_FLIGHT_MAX } from "../limits.ts";

const requestSchema = z.object({
  taskId: z.string().regex(/^[0-9a-z]{25}$/),
  stdout: z.boolean(),
  stderr: z.boolean(),
  follow: z.boolean(),
  tail: z.number().int().nonnegative().optional(),
  sinceMs: z.number().optional(),
  /** Only lines that contain it. */
  text: z.string().max(LOG_SEARCH_TEXT_BYTES_MAX).optional(),
  /** How many frames may be unacknowledged. */
  framesInFlight: z.number().int().min(1).max(LOG_FRAMES_IN_FLIGHT_MAX),
  /** Whether to send first how many lines exist. */
  backlog: z.boolean(),
});

/** The first frame of a log stream, sent by the client. Closing the connection ends the stream. */
export type LogRequest = z.output<typeof requestSchema>;

export function encodeLogRequest(request: LogRequest): Uint8Array {
  // Nodes of 0.30.0 send the attributes of lines only on request.
  return Buffer.from(JSON.stringify({ ...request, attributes: true }));
}

/** @throws NodeError `protocol` */
export function decodeLogRequest(frame: Uint8Array): LogRequest {
  return decodeJson(frame, requestSchema, "log request");
}

/*
 * The first byte of a frame is its kind:
 *
 *   3  the stream failed: the reason in UTF-8
 *   4  lines: for each line its kind, milliseconds since 1970 (float64, big-endian), the length of its text (uint32), its text without line end
 *   5  the number of lines that exist (float64)
 *
 * The kinds of a line are:
 *
 *   1, 2  stdout or stderr
 *   6     the attributes of the following lines of that frame
 *
 * The client answers each frame of kind 4 with an empty frame when it has processed its lines.
 */
const KIND_STDOUT = 1;
const KIND_STDERR = 2;
const KIND_FAILED = 3;
const KIND_LINES = 4;
const KIND_BACKLOG = 5;
const KIND_ATTRIBUTES = 6;
const LINE_HEADER_BYTES = 9;
const LISTED_LINE_HEADER_BYTES = LINE_HEADER_BYTES + 4;
/** The latest time that a JavaScript date can represent. */
const TIMESTAMP_MS_MAX = 8.64e15;

/** Acknowledges a frame with lines. */
export const LOG_ACKNOWLEDGEMENT: Uint8Array = new Uint8Array(0);

/** A frame that a client received. */
export type LogMessage = { readonly lines: readonly LogLine[] } | { readonly backlog: number };

/**
 * The most bytes that a line takes in a frame with many lines. It includes the entry that ends its
 * attributes.
 */
export function batchedLineBytes({ text, attributes }: LogLine): number {
  const more = attributes === undefined ? 0 : 2 * LISTED_LINE_HEADER_BYTES + attributes.length;
  return LISTED_LINE_HEADER_BYTES + text.length + more;
}

export function encodeLogLines(lines: readonly LogLine[]): Uint8Array {
  const frame = Buffer.allocUnsafe(lines.reduce((sum, line) => sum + batchedLineBytes(line), 1));
  frame[0] = KIND_LINES;
  let at = 1;
  let attributes: string | undefined;
  for (const line of lines) {
    if (line.attributes !== attributes) {
      ({ attributes } = line);
      const start = at;
      at = writeListed(frame, at, { ...line, text: Buffer.from(attributes ?? "", "latin1") });
      frame[start] = KIND_ATTRIBUTES;
    }
    at = writeListed(frame, at, line);
  }
  return frame.subarray(0, at);
}

/** Returns where the line ends. */
function writeListed(frame: Buffer, at: number, line: LogLine): number {
  frame[at] = line.stream === "stdout" ? KIND_STDOUT : KIND_STDERR;
  frame.writeDoubleBE(line.timestampMs, at + 1);
  frame.writeUInt32BE(line.text.length, at + LINE_HEADER_BYTES);
  frame.set(line.text, at + LISTED_LINE_HEADER_BYTES);
  return at + LISTED_LINE_HEADER_BYTES + line.text.length;
}

export function encodeLogBacklog(lines: number): Uint8Array {
  const frame = Buffer.alloc(9);
  frame[0] = KIND_BACKLOG;
  frame.writeDoubleBE(lines, 1);
  return frame;
}

export function encodeLogFailure(message: string): Uint8Array {
  return Buffer.concat([Buffer.from([KIND_FAILED]), Buffer.from(message)]);
}

/**
 * @throws NodeError `unavailable` with the reason of a failed stream, `protocol` if the frame is
 *   invalid.
 */
export function decodeLogMessage(bytes: Uint8Array): LogMessage {
  const frame = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (frame.length > LOG_FRAME_BYTES_MAX) throw invalidFrame();
  switch (frame[0]) {
    case KIND_FAILED:
      throw new NodeError("unavailable", frame.subarray(1).toString("utf8"));
    case KIND_LINES:
      return { lines: decodeLines(frame) };
    case KIND_BACKLOG: {
      const backlog = frame.length === 9 ? frame.readDoubleBE(1) : -1;
      if (!Number.isSafeInteger(backlog) || backlog < 0) throw invalidFrame();
      return { backlog };
    }
    default:
      throw invalidFrame();
  }
}

function decodeLines(frame: Buffer): readonly LogLine[] {
  const lines: LogLine[] = [];
  let attributes = "";
  for (let at = 1; at < frame.length;) {
    const start = at + LISTED_LINE_HEADER_BYTES;
    if (start > frame.length) throw invalidFrame();
    const header = frame[at] === KIND_ATTRIBUTES ? undefined : readLineHeader(frame, at);
    at = start + frame.readUInt32BE(at + LINE_HEADER_BYTES);
    if (at > frame.length) throw invalidFrame();
    if (header === undefined) {
      attributes = frame.toString("latin1", start, at);
      continue;
    }
    const { stream, timestampMs } = header;
    const line = { stream, timestampMs, text: frame.subarray(start, at) };
    lines.push(attributes === "" ? line : { ...line, attributes });
  }
  return lines;
}

function readLineHeader(frame: Buffer, at: number): Omit<LogLine, "text"> {
  const kind = frame[at];
  if (kind !== KIND_STDOUT && kind !== KIND_STDERR) throw invalidFrame();
  const timestampMs = frame.readDoubleBE(at + 1);
  if (!(Math.abs(timestampMs) <= TIMESTAMP_MS_MAX)) {
    throw new NodeError("protocol", "another node sent a log line with an invalid time");
  }
  return { stream: kind === KIND_STDOUT ? "stdout" : "stderr", timestampMs };
}

function invalidFrame(): NodeError {
  return new NodeError("protocol", "another node sent an invalid log line");
}
