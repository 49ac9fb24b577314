import type { FileHandle } from "node:fs/promises";
import { logSlicer } from "../../execution/time-slicers.ts";
import type { LogLine } from "../../executor.ts";
import { LOG_CHUNK_BYTES, LOG_RECORD_BYTES_MAX } from "../limits.ts";
import { RECORD_HEADER_BYTES, decodeLogRecord, recordHeaderAt } from "./record.ts";
import type { RecordHeader } from "./record.ts";

/** Selects records by stream and time. */
export type RecordFilter = (header: RecordHeader) => boolean;

const LINE_FEED = 0x0a;

/** Reads the records of a growing log file, a chunk at a time. */
export class RecordReader {
  readonly #file: FileHandle | undefined;
  /** Where the next record begins. */
  position = 0;

  constructor(file: FileHandle | undefined) {
    this.#file = file;
  }

  get isOpen(): boolean {
    return this.#file !== undefined;
  }

  async size(): Promise<number> {
    return (await this.#file?.stat())?.size ?? 0;
  }

  /**
   * Returns the next complete records before `end`, without those that `isWanted` rejects.
   * `undefined` if there are no complete records.
   */
  async next(isWanted: RecordFilter, end?: number): Promise<readonly LogLine[] | undefined> {
    const data = await this.#readRecords(end ?? Infinity);
    if (data === undefined) return undefined;
    const lines: LogLine[] = [];
    for (let start = 0; start < data.length;) {
      const feed = data.indexOf(LINE_FEED, start);
      const header = recordHeaderAt(data, start);
      if (header !== undefined && isWanted(header)) {
        const line = decodeLogRecord(data.toString("utf8", start, feed));
        if (line !== undefined) lines.push(line);
      }
      start = feed + 1;
    }
    return lines;
  }

  /**
   * Finds the last `count` records before `end` that `isWanted` accepts, and continues at the first
   * of them. Reads from the end. Returns how many there are.
   */
  async seekLast(count: number, end: number, isWanted: RecordFilter): Promise<number> {
    let found = 0;
    // A record that begins at the end of a chunk has its header in the chunk after it, which was
    // read before.
    let after: Buffer = Buffer.alloc(0);
    this.position = end;
    for (let chunkEnd = end; chunkEnd > 0 && found < count;) {
      const chunkStart = Math.max(0, chunkEnd - LOG_CHUNK_BYTES);
      const chunk = await this.#read(chunkStart, chunkEnd - chunkStart);
      const data = Buffer.concat([chunk, after]);
      for (const start of recordStarts(chunk, chunkStart === 0)) {
        const header = recordHeaderAt(data, start);
        if (header === undefined || !isWanted(header)) continue;
        found += 1;
        this.position = chunkStart + start;
        if (found === count) break;
      }
      after = data.subarray(0, RECORD_HEADER_BYTES);
      chunkEnd = chunkStart;
    }
    return found;
  }

  close(): Promise<void> {
    return this.#file?.close() ?? Promise.resolve();
  }

  /**
   * Complete records from the position on. Reads more than a chunk only if a single record is
   * longer.
   */
  async #readRecords(end: number): Promise<Buffer | undefined> {
    for (let length = LOG_CHUNK_BYTES; ; length *= 4) {
      const data = await this.#read(this.position, Math.min(length, end - this.position));
      const recordsEnd = data.lastIndexOf(LINE_FEED) + 1;
      if (recordsEnd > 0) {
        this.position += recordsEnd;
        return data.subarray(0, recordsEnd);
      }
      if (data.length < length) return undefined;
      if (length < LOG_RECORD_BYTES_MAX) continue;
      // Damaged: no record is that long.
      this.position += data.length;
      length = LOG_CHUNK_BYTES / 4;
    }
  }

  async #read(position: number, length: number): Promise<Buffer> {
    await logSlicer.pause();
    if (this.#file === undefined || length <= 0) return Buffer.alloc(0);
    const buffer = Buffer.allocUnsafe(length);
    const { bytesRead } = await this.#file.read(buffer, 0, length, position);
    return buffer.subarray(0, bytesRead);
  }
}

/**
 * The positions at which records begin, last one first. The first record of the file has no line
 * feed before it.
 */
function* recordStarts(chunk: Buffer, isFirst: boolean): Generator<number> {
  for (let feed = chunk.lastIndexOf(LINE_FEED); feed >= 0;) {
    yield feed + 1;
    // A negative offset would count from the end.
    feed = feed === 0 ? -1 : chunk.lastIndexOf(LINE_FEED, feed - 1);
  }
  if (isFirst) yield 0;
}
