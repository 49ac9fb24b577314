import { close, open, read } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import type { LogSearch } from "@waggle/swarm-state";
import { createConcurrencyLimiter } from "@waggle/swarm-state/internal";
import { logSlicer } from "../execution/time-slicers.ts";
import type { LogLine } from "../executor.ts";
import { createRecordFinder, needleOf } from "./find-records.ts";
import { SCAN_BYTES, SCAN_DECODED_BYTES, SCAN_READS_MAX, SCAN_RECORD_BYTES_MAX } from "./limits.ts";
import { decodeRecord, LineJoiner, NEWLINE } from "./records.ts";

export type LineFilter = Pick<LogSearch, "text" | "sinceMs" | "untilMs">;

export function createMatcher(filter: LineFilter): (line: LogLine) => boolean {
  const { sinceMs = -Infinity, untilMs = Infinity } = filter;
  const wanted = Buffer.from(filter.text ?? "");
  return ({ timestampMs, text }) =>
    timestampMs >= sinceMs &&
    timestampMs < untilMs &&
    (wanted.length === 0 ||
      Buffer.from(text.buffer, text.byteOffset, text.length).includes(wanted));
}

/**
 * Yields the matching lines of the files of one log. Each read yields, also without a match.
 * @param start - Bytes to skip in each file.
 */
export async function* scanFiles(
  files: readonly FileHandle[],
  filter: LineFilter,
  start = 0,
): AsyncGenerator<readonly LogLine[]> {
  const scanner = new Scanner(filter);
  for (const file of files) yield* scanFile(file, scanner, start);
  yield scanner.rest();
}

/**
 * Resolves to the matching lines of a log with at most `SCAN_DECODED_BYTES` between `start` and
 * `end`. It takes one read, and keeps no file open.
 */
export async function scanSmallFile(
  path: string,
  filter: LineFilter,
  start: number,
  end: number,
): Promise<readonly LogLine[]> {
  return scanRecords(await limitReads(() => readRange(path, start, end)), filter);
}

/** Resolves to the matching lines of a whole log of at most `SCAN_DECODED_BYTES`. */
export async function scanRecords(data: Buffer, filter: LineFilter): Promise<readonly LogLine[]> {
  await logSlicer.pause();
  const scanner = new Scanner(filter);
  return [...scanner.scan(data).lines, ...scanner.rest()];
}

/** Uses callbacks, because a `FileHandle` costs more than the read of a small file. */
function readRange(path: string, start: number, end: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(end - start);
  return new Promise((resolve, reject) => {
    open(path, (openError, fd) => {
      if (openError) {
        reject(openError);
        return;
      }
      read(fd, buffer, 0, buffer.length, start, (error, bytes) => {
        close(fd, () => undefined);
        if (error) reject(error);
        else resolve(buffer.subarray(0, bytes));
      });
    });
  });
}

async function* scanFile(file: FileHandle, scanner: Scanner, start: number) {
  const { size } = await file.stat();
  let length = SCAN_DECODED_BYTES;
  for (let position = start; position < size;) {
    const wanted = Math.min(length, size - position);
    const { lines, bytes } = await withBytes(file, position, wanted, (data) => scanner.scan(data));
    position += bytes;
    // Adapt the read size: with many matches, a large read could not be decoded in one time slice.
    if (bytes > 0) length = Math.min(SCAN_BYTES, Math.max(SCAN_DECODED_BYTES, 4 * bytes));
    else if (wanted === length && length < SCAN_RECORD_BYTES_MAX) length *= 2;
    else position += wanted;
    yield lines;
  }
}

const limitReads = createConcurrencyLimiter(SCAN_READS_MAX);
const spareBuffers: WeakRef<Buffer>[] = [];

/**
 * Reads into a pooled buffer. All logs share a few buffers, so a log that waits for its reader
 * holds none.
 */
function withBytes<T>(
  file: FileHandle,
  position: number,
  length: number,
  use: (data: Buffer) => T,
) {
  return limitReads(async () => {
    const spare = spareBuffers.pop()?.deref() ?? Buffer.allocUnsafe(SCAN_BYTES);
    const buffer = length > spare.length ? Buffer.allocUnsafe(length) : spare;
    const { bytesRead } = await file.read(buffer, 0, length, position);
    await logSlicer.pause();
    const result = use(buffer.subarray(0, bytesRead));
    spareBuffers.push(new WeakRef(spare));
    return result;
  });
}

class Scanner {
  readonly #joiner = new LineJoiner();
  readonly #matches: (line: LogLine) => boolean;
  readonly #needle: Buffer;
  readonly #sinceMs: number;

  constructor(filter: LineFilter) {
    this.#matches = createMatcher(filter);
    this.#needle = needleOf(filter.text ?? "");
    this.#sinceMs = filter.sinceMs ?? 0;
  }

  /** Returns the matches in the first records, and the bytes of those records. */
  scan(chunk: Buffer): { readonly lines: readonly LogLine[]; readonly bytes: number } {
    const data = chunk.subarray(0, chunk.lastIndexOf(NEWLINE) + 1);
    if (this.#isTooOld(data)) return { lines: [], bytes: data.length };
    const findRecord = createRecordFinder(data, this.#needle);
    const lines: LogLine[] = [];
    let at = 0;
    for (let decoded = 0; decoded < SCAN_DECODED_BYTES;) {
      if (!this.#joiner.isInLine) at = findRecord(at);
      if (at === data.length) break;
      const end = data.indexOf(NEWLINE, at) + 1;
      const record = decodeRecord(data.toString("utf8", at, end));
      const line = record && this.#joiner.add(record);
      if (line !== undefined && this.#matches(line)) lines.push(line);
      decoded += end - at;
      at = end;
    }
    return { lines, bytes: at };
  }

  rest(): readonly LogLine[] {
    return this.#joiner.rest().filter(this.#matches);
  }

  /**
   * Whether all records in the data precede the searched period. Pieces of a split line are
   * inconclusive, because they carry the time of its start.
   */
  #isTooOld(data: Buffer): boolean {
    if (this.#sinceMs === 0 || this.#joiner.isInLine) return false;
    const last = decodeRecord(data.toString("utf8", data.lastIndexOf(NEWLINE, -2) + 1));
    return last?.isWhole === true && last.timestampMs < this.#sinceMs;
  }
}
