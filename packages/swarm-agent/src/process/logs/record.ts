import { isUtf8 } from "node:buffer";
import { tryParseJson } from "../../base/json.ts";
import type { LogLine } from "../../executor.ts";
import { LOG_TEXT_BYTES_MAX } from "../limits.ts";

/**
 * One line of the log file: JSON with stream, time and text, or with base64 if the text is long or
 * not valid UTF-8.
 */
export function encodeLogRecord(line: LogLine): string {
  const { stream, timestampMs, text } = line;
  const bytes = Buffer.from(text.buffer, text.byteOffset, text.length);
  const field =
    bytes.length <= LOG_TEXT_BYTES_MAX && isUtf8(bytes)
      ? `"m":${JSON.stringify(bytes.toString("utf8"))}`
      : `"b":"${bytes.toString("base64")}"`;
  // Faster than JSON.stringify for the whole object. A task can write hundreds of thousands of
  // lines per second.
  return `{"s":"${stream}","t":${timestampMs},${field}}\n`;
}

/** Parses a record. `undefined` if it is damaged. */
export function decodeLogRecord(text: string): LogLine | undefined {
  const record = tryParseJson(text);
  if (typeof record !== "object" || record === null) return undefined;
  const { s, t, m, b } = record as Readonly<Record<string, unknown>>;
  if ((s !== "stdout" && s !== "stderr") || typeof t !== "number") return undefined;
  if (typeof m === "string") return { stream: s, timestampMs: t, text: Buffer.from(m, "utf8") };
  if (typeof b === "string") return { stream: s, timestampMs: t, text: Buffer.from(b, "base64") };
  return undefined;
}

/** Bytes at the start of a record that contain its stream and time. */
export const RECORD_HEADER_BYTES = 64;

/** Stream and time of a record, for selecting records without parsing all of them. */
export type RecordHeader = Pick<LogLine, "stream" | "timestampMs">;

/** Reads the header of the record at `start`. `undefined` if there is none. */
export function recordHeaderAt(data: Buffer, start: number): RecordHeader | undefined {
  const text = data.toString("latin1", start, start + RECORD_HEADER_BYTES);
  const isStdout = text.startsWith('{"s":"stdout","t":');
  if (!isStdout && !text.startsWith('{"s":"stderr","t":')) return undefined;
  const timestampMs = Number(text.slice(18, text.indexOf(",", 18)));
  if (Number.isNaN(timestampMs)) return undefined;
  return { stream: isStdout ? "stdout" : "stderr", timestampMs };
}
