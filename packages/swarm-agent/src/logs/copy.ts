// Copies a finished task's log for retention. If disk space or time is short, only its head and
// tail are kept.
import type { FileHandle } from "node:fs/promises";
import type { Controller, LogOptions } from "../executor.ts";
import { KEPT_LAST_LINES, SCAN_BYTES, SCAN_DECODED_BYTES } from "./limits.ts";
import { decodeRecord, encodeRecord } from "./records.ts";

export type ReadableLog = Pick<Controller, "logs" | "logFiles">;

interface CopyOptions {
  readonly bytesMax: number;
  /** Whether it is time to skip to the end. */
  readonly isLate: () => boolean;
  readonly signal: AbortSignal;
}

export const WHOLE_LOG = { stdout: true, stderr: true, follow: false } as const;

export async function* copyLog(
  log: ReadableLog,
  options: CopyOptions,
): AsyncGenerator<Uint8Array | string> {
  await using files = await log.logFiles?.(options);
  yield* files === undefined ? copyLines(log, options) : copyFiles(files, options);
}

/**
 * Yields the log files in chunks, each valid until the next is read. Omitting the middle may
 * truncate two records, which readers skip.
 */
async function* copyFiles(files: readonly FileHandle[], { bytesMax, isLate }: CopyOptions) {
  const parts = [];
  for (const file of files) parts.push({ file, size: (await file.stat()).size });
  const total = parts.reduce((sum, { size }) => sum + size, 0);
  const half = Math.floor(bytesMax / 2);
  const buffer = Buffer.allocUnsafe(Math.min(total, SCAN_BYTES));
  let position = 0;
  let lastMs = 0;
  while (position < total) {
    const skipsTo = isLate()
      ? total - Math.min(half, SCAN_BYTES)
      : position >= half
        ? total - half
        : 0;
    if (position > 0 && position < skipsTo) {
      yield `\n${gapRecord(lastMs)}`;
      position = skipsTo;
    }
    const data = await readAt(
      parts,
      position,
      buffer.subarray(0, (position < half ? half : total) - position),
    );
    if (data.length === 0) return;
    const lastRecord = data.subarray(-SCAN_DECODED_BYTES).toString().split("\n").at(-2) ?? "";
    lastMs = decodeRecord(lastRecord)?.timestampMs ?? lastMs;
    position += data.length;
    yield data;
  }
}

/** Reads some bytes, as if the files were one. */
async function readAt(
  parts: readonly { readonly file: FileHandle; readonly size: number }[],
  position: number,
  buffer: Buffer,
): Promise<Buffer> {
  let offset = position;
  for (const { file, size } of parts) {
    if (offset < size) {
      const { bytesRead } = await file.read(
        buffer,
        0,
        Math.min(buffer.length, size - offset),
        offset,
      );
      return buffer.subarray(0, bytesRead);
    }
    offset -= size;
  }
  return Buffer.alloc(0);
}

async function* copyLines(log: ReadableLog, { bytesMax, isLate, signal }: CopyOptions) {
  let bytes = 0;
  let lastMs = 0;
  /** Returns whether it has reached the end. */
  async function* copy(part: Partial<LogOptions>, mustStop: () => boolean) {
    let records = "";
    let isComplete = true;
    for await (const line of log.logs({ ...WHOLE_LOG, ...part, signal })) {
      // The next part is selected by timestamp, so avoid splitting lines that share one.
      isComplete = bytes < bytesMax && (bytes === 0 || line.timestampMs === lastMs || !mustStop());
      if (!isComplete) break;
      const record = encodeRecord(line);
      records += record;
      bytes += Buffer.byteLength(record);
      lastMs = line.timestampMs;
      if (records.length < SCAN_DECODED_BYTES) continue;
      yield records;
      records = "";
    }
    if (records !== "") yield records;
    return isComplete;
  }
  if (yield* copy({}, () => isLate() || bytes > bytesMax / 2)) return;
  yield gapRecord(lastMs);
  yield* copy({ tail: KEPT_LAST_LINES, sinceMs: lastMs + 1 }, () => false);
}

function gapRecord(timestampMs: number): string {
  const text = Buffer.from("[waggle: the log was too long to keep; lines may be missing here]");
  return encodeRecord({ stream: "stderr", timestampMs, text });
}
