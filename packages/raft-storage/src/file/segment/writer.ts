import { assert } from "../../internal/assert.ts";
import { TAIL_BYTES, UNWRITTEN_BYTES_MAX } from "../../limits.ts";
import { type FileCipher, AUTH_TAG_BYTES } from "../keys/cipher.ts";
import type { IoModeSelector } from "../vfs/io-mode.ts";
import { pageAligned } from "../vfs/page-aligned.ts";
import {
  blockEnd,
  blockStart,
  checkCount,
  isOutOfSpace,
  readFully,
  type VfsFile,
  writeFully,
} from "../vfs/vfs.ts";
import { RECORD_HEADER_BYTES, recordBytes, type RecordLocation, sealRecord } from "./format.ts";
import { type RecordBody, MARK_BODY } from "./items.ts";
import type { LogEnd } from "./walk.ts";

/** Number of the first encrypted piece of a segment. */
export const FIRST_PIECE = 0;

/**
 * Where a writer continues, and its cipher. An encrypted segment must not have been written by
 * another process.
 */
export interface WriterEnd extends Omit<LogEnd, "torn"> {
  readonly cipher: FileCipher | undefined;
}

/**
 * Writes the current segment. Records are collected in memory. A durable write includes all data
 * since the last successful one, so it does not rely on data that a failed write may have left in a
 * cache.
 */
export class SegmentWriter {
  readonly sequence: number;
  readonly #file: VfsFile;
  readonly #ioMode: IoModeSelector;
  readonly #tail: LogTail;
  readonly #salt: Uint8Array;
  readonly #fileBytes: number;
  readonly #cipher: FileCipher | undefined;
  #end: number;
  #durable: number;
  #marked: boolean;
  /** Number of the next encrypted piece. Increases even if the write fails. */
  #piece = FIRST_PIECE + 1;

  private constructor(file: VfsFile, end: WriterEnd, ioMode: IoModeSelector, tail: LogTail) {
    this.sequence = end.header.sequence;
    this.#file = file;
    this.#ioMode = ioMode;
    this.#tail = tail;
    this.#salt = end.header.salt;
    this.#fileBytes = end.fileBytes;
    this.#cipher = end.cipher;
    this.#end = end.offset;
    this.#durable = end.offset;
    this.#marked = end.marked;
  }

  /** Continues at the end of a file that is completely durable. */
  static async open(
    file: VfsFile,
    end: WriterEnd,
    ioMode: IoModeSelector,
    tail: LogTail = new LogTail(),
  ): Promise<SegmentWriter> {
    await tail.moveTo(file, end.offset);
    return new SegmentWriter(file, end, ioMode, tail);
  }

  /** Returns the writer for the next segment. Do not use this one afterwards. */
  next(file: VfsFile, end: WriterEnd): Promise<SegmentWriter> {
    return SegmentWriter.open(file, end, this.#ioMode, this.#tail);
  }

  /** Offset of the next record. */
  get end(): number {
    return this.#end;
  }

  /** Everything before this offset is durable. */
  get durable(): number {
    return this.#durable;
  }

  /** Whether the segment has space for a record and the sync mark after it. */
  hasSpace(bodyBytes: number): boolean {
    return this.#end + this.#bytesOf(bodyBytes) + this.#markBytes <= this.#fileBytes;
  }

  /**
   * Appends a record; check {@link hasSpace} first. With `sync`, it and all earlier records become
   * durable. Otherwise, it may stay in memory until the next sync. Returns undefined if it
   * completed synchronously, which avoids the cost of promises. If the disk is full, the log is
   * unchanged for readers.
   */
  append(body: RecordBody, sync: boolean): Promise<void> | undefined {
    const before = { end: this.#end, marked: this.#marked };
    this.#encode(body);
    const isWritten = sync || this.#end - this.#durable > UNWRITTEN_BYTES_MAX;
    return isWritten ? this.#write(before) : undefined;
  }

  /** Makes all records durable. Returns undefined if it completed synchronously. */
  sync(): Promise<void> | undefined {
    return this.#write({ end: this.#end, marked: this.#marked });
  }

  /**
   * Makes all records durable, and appends a durable mark that says so. Does nothing if nothing was
   * appended since.
   */
  async mark(): Promise<void> {
    await this.sync();
    if (this.#marked || this.#end + this.#markBytes > this.#fileBytes) return;
    try {
      await this.append(MARK_BODY, true);
    } catch (error) {
      // The mark is optional.
      if (!isOutOfSpace(error)) throw error;
    }
  }

  /**
   * Frees the space after the last record. Call it only when the segment has a successor. Never
   * rejects.
   */
  async trim(): Promise<void> {
    await this.#file.truncate?.(blockEnd(this.#end)).catch(() => undefined);
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  #write(before: PreviousEnd): Promise<void> | undefined {
    if (this.#durable === this.#end) return undefined;
    const { data, position } = this.#tail.blocks(this.#durable, this.#end);
    if (this.#ioMode.blocking && this.#writeNow(data, position)) return undefined;
    return this.#writeInBackground(data, position, before);
  }

  // Attempts a synchronous write. Returns false if that is unsupported, the write is short or the
  // disk is full; the caller then retries in the background. Other errors are thrown.
  #writeNow(data: Uint8Array, position: number): boolean {
    if (this.#file.writeDurablyNow === undefined) return false;
    const startedAt = performance.now();
    try {
      const count = this.#file.writeDurablyNow(data, position);
      if (count === 0 || checkCount("writeDurablyNow", count, data) < data.byteLength) return false;
    } catch (error) {
      if (isOutOfSpace(error)) return false;
      throw error;
    }
    this.#wrote(startedAt);
    return true;
  }

  async #writeInBackground(data: Uint8Array, position: number, before: PreviousEnd): Promise<void> {
    const startedAt = performance.now();
    try {
      await writeFully(this.#file, data, position, "writeDurably");
    } catch (error) {
      if (isOutOfSpace(error)) await this.#removeLastRecord(before);
      throw error;
    }
    this.#wrote(startedAt);
  }

  /**
   * Removes the last record, of which any part may be on disk. Without its header it is invalid.
   */
  async #removeLastRecord({ end, marked }: PreviousEnd): Promise<void> {
    this.#end = end;
    this.#marked = marked;
    const { data, position } = this.#tail.blocks(end, end + RECORD_HEADER_BYTES);
    data.fill(0, end - position);
    await writeFully(this.#file, data, position, "writeDurably");
  }

  #wrote(startedAt: number): void {
    const endedAt = performance.now();
    this.#ioMode.record(endedAt - startedAt, endedAt);
    this.#durable = this.#end;
  }

  #encode(body: RecordBody): void {
    const bytes = this.#bytesOf(body.byteLength);
    const record = this.#tail.place(this.#end, bytes, this.#durable);
    const cipher = this.#cipher;
    const seal = cipher === undefined ? undefined : { cipher, piece: this.#piece };
    this.#piece += 1;
    const place = { salt: this.#salt, offset: this.#end, durable: this.#durable, seal };
    writeRecord(record, body, place);
    this.#end += bytes;
    this.#marked = body === MARK_BODY;
    assert(this.#end <= this.#fileBytes, "a record must fit into its segment");
  }

  #bytesOf(bodyBytes: number): number {
    return storedBytes(bodyBytes, this.#cipher);
  }

  get #markBytes(): number {
    return this.#bytesOf(MARK_BODY.byteLength);
  }
}

/** The end of the segment before the last record. */
interface PreviousEnd {
  readonly end: number;
  readonly marked: boolean;
}

/** Size of a record on disk for a plain body of this length. */
export function storedBytes(bodyBytes: number, cipher: FileCipher | undefined): number {
  return recordBytes(bodyBytes + (cipher === undefined ? 0 : AUTH_TAG_BYTES));
}

/** Writes a record into `record`, including all padding. */
export function writeRecord(record: Uint8Array, body: RecordBody, place: RecordLocation): void {
  const { byteLength } = body;
  const end = body.write(record, RECORD_HEADER_BYTES);
  assert(end === RECORD_HEADER_BYTES + byteLength, "a body must take the bytes that were counted");
  record.fill(0, end);
  sealRecord(record, byteLength, place);
}

/**
 * The end of the log in memory. Disks write whole blocks, so the last block is kept and written
 * again together with new data. Its old content is the same in both versions, so either may survive
 * a crash.
 */
class LogTail {
  #bytes = pageAligned(TAIL_BYTES);
  /** Offset in the file. */
  #start = 0;

  /** Continues at `end` of a file. Reads the beginning of the last block from the file. */
  async moveTo(file: VfsFile, end: number): Promise<void> {
    this.#start = blockStart(end);
    this.#bytes.set(await readFully(file, this.#start, end - this.#start));
  }

  /**
   * Returns space for a record of this size at `offset`. Keeps the data between `needed` and
   * `offset`.
   */
  place(offset: number, bytes: number, needed: number): Uint8Array {
    // Moves data to the front of the buffer, which is likely to be in the CPU cache.
    const start = blockStart(needed);
    const kept = this.#bytes.subarray(start - this.#start, offset - this.#start);
    const size = this.#sizeFor(blockEnd(offset + bytes) - start);
    if (size !== this.#bytes.byteLength) this.#bytes = pageAligned(size);
    this.#bytes.set(kept);
    this.#start = start;
    return this.#bytes.subarray(offset - start, offset + bytes - start);
  }

  /** Returns the blocks that contain the range, padded with zeros. */
  blocks(start: number, end: number): { readonly data: Uint8Array; readonly position: number } {
    const position = blockStart(start);
    this.#bytes.fill(0, end - this.#start, blockEnd(end) - this.#start);
    const data = this.#bytes.subarray(position - this.#start, blockEnd(end) - this.#start);
    return { data, position };
  }

  // Chooses the buffer size. Large records usually come in runs, so only a much smaller record
  // shrinks the buffer.
  #sizeFor(bytes: number): number {
    let size = TAIL_BYTES;
    while (size < bytes) size *= 2;
    const current = this.#bytes.byteLength;
    return size <= current && 8 * size > current ? current : size;
  }
}
