// The record format of copies, both on the wire and in files. Each record is two 32-bit lengths,
// followed by a JSON part and a binary part of those lengths.
import { appendFileSync, createReadStream } from "node:fs";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";
import type { CopiedVolume, Labels } from "@waggle/swarm-state";
import { isSystemError, systemCodeOf } from "../../errors.ts";
import { countForGc, withPeriodicGc } from "../../system/periodic-gc.ts";
import { COPY_RECORD_BYTES_MAX, COPY_KEEPALIVE_MS, COPY_STEP_BYTES } from "./limits.ts";

/**
 * A file, folder, link, pipe or device. Strings have one character per byte, because names need not
 * be UTF-8.
 */
export interface CopyEntry {
  /** As `find -type` names it. */
  readonly kind: string;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Seconds, with all digits. */
  readonly mtime: string;
  readonly target: string;
  readonly device?: number | undefined;
  /** Extended attributes and ACLs, as records of tar. */
  readonly attributes?: readonly (readonly [string, string])[] | undefined;
  /**
   * The number of the data file that stores the content. Hard links share it, and a rename
   * preserves it.
   */
  readonly file?: number | undefined;
}

/** The first record of a copy. */
export interface CopyHeader {
  readonly type: "head";
  readonly id: string;
  /** The base of an incremental copy. Empty for a full copy. */
  readonly base: string;
  readonly volumes: readonly (CopiedVolume & { readonly labels: Labels })[];
}

/** Consecutive blocks of a data file. `at` is a block-aligned byte offset. */
export interface BlocksRecord {
  readonly type: "blocks";
  readonly file: number;
  readonly at: number;
  readonly data: Buffer;
}

/** The records that a sender makes. A path begins with the name of its volume. */
export type CopyRecord =
  | CopyHeader
  | BlocksRecord
  | { readonly type: "file"; readonly file: number; readonly size: number; readonly digest: string }
  | { readonly type: "entry"; readonly path: string; readonly entry?: CopyEntry }
  | { readonly type: "busy" }
  | {
      readonly type: "end";
      readonly isWhole: boolean;
      /**
       * Time from the request to the snapshot. An age would omit the time that this record spends
       * in queues.
       */
      readonly afterMs: number;
      readonly pauseMs: number;
    };

type Many<T> = Iterable<T> | AsyncIterable<T>;

const LENGTHS_BYTES = 8;
const { BROTLI_PARAM_LGWIN, BROTLI_PARAM_QUALITY, ZSTD_c_compressionLevel } = constants;

/**
 * Joins records into parts of about `COPY_STEP_BYTES`. The data of a record may be overwritten when
 * the next is asked for.
 */
export async function* encodeRecords(records: Many<object>): AsyncGenerator<Buffer> {
  let part = Buffer.allocUnsafe(2 * COPY_STEP_BYTES);
  let [used, sinceMs] = [0, performance.now()];
  for await (const record of records) {
    const { data, ...rest } = record as { readonly data?: Buffer };
    const json = JSON.stringify(rest);
    const [jsonBytes, dataBytes] = [Buffer.byteLength(json), data?.length ?? 0];
    const end = used + LENGTHS_BYTES + jsonBytes + dataBytes;
    if (end > part.length) part = Buffer.concat([part], end);
    part.writeUInt32BE(dataBytes, part.writeUInt32BE(jsonBytes, used));
    part.write(json, used + LENGTHS_BYTES);
    data?.copy(part, end - dataBytes);
    used = end;
    if (used < COPY_STEP_BYTES && performance.now() - sinceMs < COPY_KEEPALIVE_MS) continue;
    yield part.subarray(0, used);
    [used, sinceMs] = [0, performance.now()];
  }
  yield part.subarray(0, used);
}

async function* decodeRecords<T>(parts: Many<Uint8Array>, bytesMax = Infinity): AsyncGenerator<T> {
  let held: Uint8Array[] = [];
  let [heldBytes, needed] = [0, LENGTHS_BYTES];
  for await (const part of parts) {
    held.push(part);
    heldBytes += part.length;
    if (heldBytes < needed) continue;
    let rest = held.length === 1 && Buffer.isBuffer(part) ? part : Buffer.concat(held);
    for (needed = LENGTHS_BYTES; rest.length >= needed; needed = LENGTHS_BYTES) {
      const jsonEnd = LENGTHS_BYTES + rest.readUInt32BE(0);
      needed = jsonEnd + rest.readUInt32BE(4);
      if (needed > bytesMax) throw new Error("a record of the copy is too large");
      if (rest.length < needed) break;
      const record = JSON.parse(rest.toString("utf8", LENGTHS_BYTES, jsonEnd)) as T;
      yield needed === jsonEnd ? record : { ...record, data: rest.subarray(jsonEnd, needed) };
      rest = rest.subarray(needed);
    }
    [held, heldBytes] = [rest.length === 0 ? [] : [rest], rest.length];
  }
  if (heldBytes > 0) throw new Error("the last record of the copy is incomplete");
}

/** Appends records to a file. Does not sync it. */
export async function writeRecords(
  path: string,
  records: Many<object>,
  onWrite?: (bytes: number) => Promise<void>,
): Promise<void> {
  for await (const part of encodeRecords(records)) {
    await onWrite?.(part.length);
    appendFileSync(path, part, { mode: 0o600 });
  }
}

export async function* readRecords<T>(
  path: string,
  partBytes: number = COPY_STEP_BYTES / 4,
): AsyncGenerator<T> {
  yield* decodeRecords<T>(withPeriodicGc(createReadStream(path, { highWaterMark: partBytes })));
}

/**
 * Whether the error of a read means that the file is missing or malformed, or that the disk has
 * lost one of its blocks.
 */
export function isDamage(error: unknown): boolean {
  return !isSystemError(error) || ["ENOENT", "EIO"].includes(systemCodeOf(error) ?? "");
}

/** Joins records into parts, and compresses each: with Brotli of this quality, or with zstd. */
export function compressRecords(
  records: Many<object>,
  method: number | "zstd",
): AsyncGenerator<Uint8Array> {
  const chunkSize = COPY_STEP_BYTES / 8;
  const compress = (part: Buffer): Buffer => {
    if (method === "zstd") {
      return zstdCompressSync(part, { chunkSize, params: { [ZSTD_c_compressionLevel]: 1 } });
    }
    const params = { [BROTLI_PARAM_QUALITY]: method, [BROTLI_PARAM_LGWIN]: 18 };
    return brotliCompressSync(part, { chunkSize, params });
  };
  async function* compressed(): AsyncGenerator<Uint8Array> {
    for await (const part of encodeRecords(records)) yield compress(part);
  }
  return withPeriodicGc(compressed());
}

/** A part of compressed records. */
export interface CompressedPart {
  readonly data: Buffer;
  readonly isZstd?: boolean | undefined;
}

/** The data of a record are valid until the next record. */
export function decompressRecords<T>(parts: AsyncIterable<CompressedPart>): AsyncGenerator<T> {
  const options = { maxOutputLength: COPY_RECORD_BYTES_MAX, chunkSize: 2 * COPY_STEP_BYTES };
  async function* plain(): AsyncGenerator<Uint8Array> {
    for await (const { data, isZstd } of parts) {
      const part = (isZstd === true ? zstdDecompressSync : brotliDecompressSync)(data, options);
      yield part;
      // This frees the memory at once. Collecting it as garbage costs as much as decompressing.
      part.buffer.transfer(0);
      countForGc(data);
    }
  }
  return decodeRecords(plain(), COPY_RECORD_BYTES_MAX);
}

/**
 * Encodes records in the wire format: outer records that contain compressed batches of records.
 * zstd is three times as fast as Brotli, but larger for the changes of a database.
 */
export async function* encodeWireRecords(
  changes: Many<object>,
  { isZstd = false }: Pick<CompressedPart, "isZstd"> = {},
): AsyncGenerator<Uint8Array> {
  const json = Buffer.from(JSON.stringify(isZstd ? { isZstd } : {}));
  for await (const data of compressRecords(changes, isZstd ? "zstd" : 1)) {
    const lengths = Buffer.alloc(LENGTHS_BYTES);
    lengths.writeUInt32BE(data.length, lengths.writeUInt32BE(json.length));
    yield Buffer.concat([lengths, json, data]);
  }
}

export function decodeWireRecords<T = CopyRecord>(
  stream: AsyncIterable<Uint8Array>,
): AsyncGenerator<T> {
  return decompressRecords(decodeRecords<CompressedPart>(stream, COPY_RECORD_BYTES_MAX));
}
