// A retained log is one file. Its first line is a header in JSON, and the others are the records of
// `records.ts`.
import { open } from "node:fs/promises";
import { join } from "node:path";
import type { LogOrigin } from "@waggle/swarm-state";
import { flag, number, optional, record, text } from "@waggle/swarm-state/schema";
import { KEPT_CACHED_BYTES_MAX, KEPT_HEADER_BYTES_MAX } from "./limits.ts";
import { NEWLINE } from "./records.ts";

export interface RetainedLogHeader {
  readonly origin: LogOrigin;
  /** The task's creation time, by the leader's clock. */
  readonly createdAtMs: number;
  readonly keptAtMs: number;
  readonly failedAtMs?: number | undefined;
  /** Whether the task failed, and its replica had not failed shortly before. */
  readonly isFirstFailure: boolean;
}

export interface RetainedLog extends RetainedLogHeader {
  /** The name of its file: the id of the task. An earlier run of a task also has its number. */
  readonly name: string;
  readonly headerBytes: number;
  readonly bytes: number;
  /** All records of a very small log, as Latin-1: a string needs less memory than a buffer. */
  readonly cachedRecords?: string | undefined;
}

const anyText = text(KEPT_HEADER_BYTES_MAX);
const headerSchema = record<RetainedLogHeader>({
  origin: record<LogOrigin>({
    taskId: anyText,
    serviceId: anyText,
    service: anyText,
    stack: optional(anyText),
    replica: optional(number()),
  }),
  createdAtMs: number(),
  keptAtMs: number(),
  failedAtMs: optional(number()),
  isFirstFailure: flag,
});

/** Resolves to `undefined` if the header is damaged. Rejects if the file cannot be read. */
export async function readRetainedLog(
  folder: string,
  name: string,
): Promise<RetainedLog | undefined> {
  await using file = await open(join(folder, name));
  const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(KEPT_HEADER_BYTES_MAX) });
  const headerBytes = buffer.indexOf(NEWLINE) + 1;
  const header = parseHeader(buffer.toString("utf8", 0, headerBytes));
  const { size: bytes } = await file.stat();
  const isCached = bytesRead === bytes && bytes - headerBytes <= KEPT_CACHED_BYTES_MAX;
  const cachedRecords = isCached ? buffer.toString("latin1", headerBytes, bytes) : undefined;
  return header && { ...header, name, headerBytes, bytes, cachedRecords };
}

function parseHeader(json: string): RetainedLogHeader | undefined {
  try {
    return headerSchema.read(JSON.parse(json), "");
  } catch {
    return undefined;
  }
}
