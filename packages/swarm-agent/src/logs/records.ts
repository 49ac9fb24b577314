/*
 * A log file has one record of JSON in each line, in one of two forms:
 *
 *   {"log":"text\n","stream":"stdout","time":"2026-…Z"}   Docker's json-file. Without "\n", the line continues.
 *   {"s":"stdout","t":1798…,"m":"text"}                   processes. With "b" instead of "m", the text is in base64.
 */
import { tryParseJson } from "../base/json.ts";
import type { LogLine } from "../executor.ts";
import { LOG_LINE_BYTES_MAX } from "../limits.ts";

export const NEWLINE = 0x0a;

interface LogRecord extends Pick<LogLine, "stream" | "timestampMs"> {
  readonly text: string;
  readonly isWhole: boolean;
}

export function encodeRecord({ stream, timestampMs, text }: LogLine): string {
  const log = `${Buffer.from(text).toString()}\n`;
  return `${JSON.stringify({ log, stream, time: new Date(timestampMs) })}\n`;
}

/** `undefined` if the record is damaged. */
export function decodeRecord(json: string): LogRecord | undefined {
  if (!json.startsWith("{")) return undefined;
  const fields = tryParseJson(json) as Readonly<Record<string, unknown>> | undefined;
  if (fields === undefined) return undefined;
  const { log, time, s, stream = s, t, m, b } = fields;
  const timestampMs = typeof time === "string" ? Date.parse(time) : new Date(Number(t)).getTime();
  if ((stream !== "stdout" && stream !== "stderr") || Number.isNaN(timestampMs)) return undefined;
  if (typeof log === "string") {
    const isWhole = log.endsWith("\n");
    const text = isWhole ? log.slice(0, log.endsWith("\r\n") ? -2 : -1) : log;
    return { stream, timestampMs, text, isWhole };
  }
  const text = typeof b === "string" ? Buffer.from(b, "base64").toString() : m;
  return typeof text === "string" ? { stream, timestampMs, text, isWhole: true } : undefined;
}

/** Joins the records of split lines. */
export class LineJoiner {
  readonly #open = new Map<LogLine["stream"], LogRecord>();

  get isInLine(): boolean {
    return this.#open.size > 0;
  }

  /** Returns the line that this record completes. */
  add(record: LogRecord): LogLine | undefined {
    const before = this.#open.get(record.stream);
    const joined = before === undefined ? record : { ...before, text: before.text + record.text };
    this.#open.delete(record.stream);
    if (record.isWhole || joined.text.length >= LOG_LINE_BYTES_MAX) return lineOf(joined);
    this.#open.set(record.stream, joined);
    return undefined;
  }

  /** Returns the remaining lines, which had no final line break. */
  rest(): LogLine[] {
    return [...this.#open.values()].map(lineOf);
  }
}

function lineOf({ stream, timestampMs, text }: LogRecord): LogLine {
  return { stream, timestampMs, text: Buffer.from(text) };
}
