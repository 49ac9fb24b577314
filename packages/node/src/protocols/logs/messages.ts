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
  /** Only lines that contain it. Nodes on an older release ignore it. */
  text: z.string().max(LOG_SEARCH_TEXT_BYTES_MAX).optional(),
  /**
   * How many frames may be unacknowledged. Setting it enables frames with multiple lines. Managers
   * up to version 0.1 do not send this; nodes up to that version ignore it and send single lines.
   */
  framesInFlight: z.number().int().min(1).max(LOG_FRAMES_IN_FLIGHT_MAX).optional(),
  /** Whether to send first how many lines exist. Only with `framesInFlight`. */
  backlog: z.boolean().optional(),
  /**
   * Whether the client reads attributes. Only with `framesInFlight`. Nodes on an older release
   * ignore it, and send none.
   */
  attributes: z.boolean().optional(),
});

/** The first frame of a log stream, sent by the client. Closing the connection ends the stream. */
export type LogRequest = z.output<typeof requestSchema>;

export function encodeLogRequest(request: LogRequest): Uint8Array {
  return Buffer.from(JSON.stringify(request));
}

/** @throws NodeError `protocol` */
export function decodeLogRequest(frame: Uint8Array): LogRequest {
  return decodeJson(frame, requestSchema, "log request");
}

/*
 * The first byte of a frame is its kind:
 *
 *   1, 2  a line of stdout or stderr: milliseconds since 1970 (float64, big-endian), the text without line end
 *   3     the stream failed: the reason in UTF-8
 *   4     lines: for each line its kind, its time as above, the length of its text (uint32), its text
 *   5     the number of lines that exist (float64)
 *   6     only in a frame of kind 4, in the form of a line: the attributes of the following lines of that frame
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
export type LogMessage =
  | { readonly lines: readonly LogLine[]; readonly isAcknowledged: boolean }
  | { readonly backlog: number };

export function encodeLogLine(line: LogLine): Uint8Array {
  const frame = Buffer.allocUnsafe(LINE_HEADER_BYTES + line.text.length);
  writeLineHeader(frame, 0, line);
  frame.set(line.text, LINE_HEADER_BYTES);
  return frame;
}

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
  writeLineHeader(frame, at, line);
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
      return { lines: decodeLines(frame), isAcknowledged: true };
    case KIND_BACKLOG: {
      const backlog = frame.length === 9 ? frame.readDoubleBE(1) : -1;
      if (!Number.isSafeInteger(backlog) || backlog < 0) throw invalidFrame();
      return { backlog };
    }
    default: {
      const { stream, timestampMs } = readLineHeader(frame, 0);
      const text = frame.subarray(LINE_HEADER_BYTES);
      return { lines: [{ stream, timestampMs, text }], isAcknowledged: false };
    }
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

function writeLineHeader(frame: Buffer, at: number, line: LogLine): void {
  frame[at] = line.stream === "stdout" ? KIND_STDOUT : KIND_STDERR;
  frame.writeDoubleBE(line.timestampMs, at + 1);
}

function readLineHeader(frame: Buffer, at: number): Omit<LogLine, "text"> {
  const kind = frame[at];
  if ((kind !== KIND_STDOUT && kind !== KIND_STDERR) || frame.length < at + LINE_HEADER_BYTES) {
    throw invalidFrame();
  }
  const timestampMs = frame.readDoubleBE(at + 1);
  if (!(Math.abs(timestampMs) <= TIMESTAMP_MS_MAX)) {
    throw new NodeError("protocol", "another node sent a log line with an invalid time");
  }
  return { stream: kind === KIND_STDOUT ? "stdout" : "stderr", timestampMs };
}

function invalidFrame(): NodeError {
  return new NodeError("protocol", "another node sent an invalid log line");
}
