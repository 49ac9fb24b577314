import { createHash } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import type { Progress } from "@waggle/swarm-state/internal";
import xxhash from "xxhash-wasm";
import { COPY_BLOCK_BYTES, COPY_STEP_BYTES } from "./limits.ts";
import type { BlocksRecord, CopyRecord } from "./records.ts";

export const HASH_BYTES = 8;
/**
 * xxHash is four times as fast as hardware SHA-256, which shortens container pauses by the same
 * factor.
 */
const hasher = await xxhash();
const ZEROS = Buffer.alloc(COPY_BLOCK_BYTES);
const HASH_OF_ZEROS = Buffer.alloc(HASH_BYTES);
HASH_OF_ZEROS.writeBigUInt64LE(hasher.h64Raw(ZEROS));
/** Shared read buffer, which is safe because a thread reads one file at a time. */
const buffer = Buffer.allocUnsafe(COPY_STEP_BYTES);
const BLOCKS = Array.from({ length: COPY_STEP_BYTES / COPY_BLOCK_BYTES }, (_, index) =>
  buffer.subarray(index * COPY_BLOCK_BYTES, (index + 1) * COPY_BLOCK_BYTES),
);
const stepHashes = Buffer.alloc(BLOCKS.length * HASH_BYTES);

type Range = [from: number, to: number];

/** The sender's record of a data file: the content of one file in a copy store. */
export interface DataFileState {
  readonly file: number;
  /**
   * The block hashes, concatenated, with one character per byte. Blocks beyond them count as zeros,
   * and become holes in the store.
   */
  hashes: string;
}

/** The hashes that other threads have computed for a file that does not change. */
export interface KnownHashes extends Disposable {
  /** Those of the `COPY_STEP_BYTES` with this index. */
  of(step: number): Buffer | undefined;
}

/**
 * The blocks that differ from `content`, and then the file's size and digest. Updates `content`.
 */
export function* changedBlocks(
  path: string,
  content: DataFileState,
  share?: (fd: number, size: number) => KnownHashes | undefined,
): Generator<CopyRecord> {
  const { file } = content;
  const fd = openSync(path, "r");
  try {
    const { size: sizeMax } = fstatSync(fd);
    using known = share?.(fd, sizeMax);
    const hashes = Buffer.alloc(hashBytesOf(sizeMax), HASH_OF_ZEROS);
    hashes.write(content.hashes, "latin1");
    let size = 0;
    for (let read = COPY_STEP_BYTES; size < sizeMax && read === COPY_STEP_BYTES; size += read) {
      const own = hashes.subarray(hashBytesOf(size));
      const fresh = known?.of(size / COPY_STEP_BYTES);
      let ranges: Range[];
      if (fresh === undefined) {
        read = readSync(fd, buffer, 0, Math.min(COPY_STEP_BYTES, sizeMax - size), size);
        ranges = compare(hashBuffer(read, stepHashes), own, read);
      } else {
        ranges = compare(fresh, own, read);
        for (const range of ranges) readAgain(fd, size, range, own);
      }
      for (const [from, to] of ranges) {
        yield { type: "blocks", file, at: size + from, data: buffer.subarray(from, to) };
      }
      if (read === COPY_STEP_BYTES) yield { type: "busy" };
    }
    content.hashes = hashes.toString("latin1", 0, hashBytesOf(size));
    yield { type: "file", file, size, digest: digestOf(content.hashes) };
  } finally {
    closeSync(fd);
  }
}

/** Hashes the `COPY_STEP_BYTES` with this index into `target`. False if the file is shorter. */
export function readStepHashes(fd: number, step: number, target: Buffer): boolean {
  const read = readSync(fd, buffer, 0, COPY_STEP_BYTES, step * COPY_STEP_BYTES);
  hashBuffer(read, target);
  return read === COPY_STEP_BYTES;
}

/** The hashes of all blocks of a file, as {@link DataFileState} has them. */
export function readBlockHashes(path: string, progress: Progress): string {
  const content = { file: 0, hashes: "" };
  const records = changedBlocks(path, content);
  while (records.next().done !== true) progress();
  return content.hashes;
}

/** Computes a file's digest from its block hashes. */
export function digestOf(hashes: string): string {
  return createHash("sha256").update(hashes, "latin1").digest().toString("base64", 0, 9);
}

/** Computes a file's digest from its blocks, in any order. Missing blocks count as zeros. */
export class DigestBuilder {
  readonly #hashes: Buffer;

  constructor(size: number) {
    this.#hashes = Buffer.alloc(hashBytesOf(size), HASH_OF_ZEROS);
  }

  add({ at, data }: BlocksRecord): void {
    for (let from = 0; from < data.length; from += COPY_BLOCK_BYTES) {
      const block = data.subarray(from, from + COPY_BLOCK_BYTES);
      const whole =
        block.length < COPY_BLOCK_BYTES ? Buffer.concat([block], COPY_BLOCK_BYTES) : block;
      this.#hashes.writeBigUInt64LE(hasher.h64Raw(whole), hashBytesOf(at + from));
    }
  }

  digest(): string {
    return digestOf(this.#hashes.toString("latin1"));
  }
}

/**
 * Reads the blocks of a stored data file: all, or those with a 1 in `marks`, which begin at the
 * block `firstMarked`. Each buffer is valid until the next record.
 */
export function* storedBlocks(
  path: string,
  file: number,
  marks?: Uint8Array,
  firstMarked = 0,
): Generator<BlocksRecord> {
  const stepBlocks = COPY_STEP_BYTES / COPY_BLOCK_BYTES;
  const fd = openSync(path, "r");
  try {
    const wanted = marks ?? new Uint8Array(blocksIn(fstatSync(fd).size)).fill(1);
    for (let first = wanted.indexOf(1); first !== -1;) {
      const gap = wanted.subarray(first, first + stepBlocks).indexOf(0);
      const count = gap === -1 ? Math.min(stepBlocks, wanted.length - first) : gap;
      const at = (firstMarked + first) * COPY_BLOCK_BYTES;
      const read = readSync(fd, buffer, 0, count * COPY_BLOCK_BYTES, at);
      if (read > 0) yield { type: "blocks", file, at, data: buffer.subarray(0, read) };
      first = wanted.indexOf(1, first + count);
    }
  } finally {
    closeSync(fd);
  }
}

/**
 * Splits a record into the runs of blocks that satisfy `isWanted`, which is called once with each
 * block's index in the file.
 */
export function* runsOf(
  blocks: BlocksRecord,
  isWanted: (block: number, data: Buffer) => boolean,
): Generator<BlocksRecord> {
  const { at, data } = blocks;
  let start = 0;
  for (let from = 0; from < data.length; from += COPY_BLOCK_BYTES) {
    const to = from + COPY_BLOCK_BYTES;
    if (isWanted((at + from) / COPY_BLOCK_BYTES, data.subarray(from, to))) continue;
    if (start < from) yield { ...blocks, at: at + start, data: data.subarray(start, from) };
    start = to;
  }
  if (start < data.length) yield { ...blocks, at: at + start, data: data.subarray(start) };
}

export function withoutZeros(blocks: BlocksRecord): Generator<BlocksRecord> {
  return runsOf(
    blocks,
    (_block, data) => ZEROS.compare(data, 0, data.length, 0, data.length) !== 0,
  );
}

/** The number of blocks of a data file with this size. */
export function blocksIn(size: number): number {
  return Math.ceil(size / COPY_BLOCK_BYTES);
}

/** Hashes the first `bytes` of the buffer into `target`, and returns the used part of that. */
function hashBuffer(bytes: number, target: Buffer): Buffer {
  buffer.fill(0, bytes, blocksIn(bytes) * COPY_BLOCK_BYTES);
  const view = new DataView(target.buffer, target.byteOffset, target.length);
  for (const [index, block] of BLOCKS.entries()) {
    if (index * COPY_BLOCK_BYTES >= bytes) break;
    view.setBigUint64(index * HASH_BYTES, hasher.h64Raw(block), true);
  }
  return target.subarray(0, hashBytesOf(bytes));
}

/**
 * Reads a range of the step at `at` into the buffer. It hashes the blocks again, so that the hashes
 * are those of the data that are sent, even if a program has written meanwhile.
 */
function readAgain(fd: number, at: number, [from, to]: Range, hashes: Buffer): void {
  buffer.fill(0, from + readSync(fd, buffer, from, to - from, at + from), to);
  for (const block of BLOCKS.slice(blocksIn(from), blocksIn(to))) {
    const offset = block.byteOffset - buffer.byteOffset;
    hashes.writeBigUInt64LE(hasher.h64Raw(block), hashBytesOf(offset));
  }
}

/** The ranges of a step with `bytes` whose hashes differ. Updates the `known` hashes. */
function compare(fresh: Buffer, known: Buffer, bytes: number): Range[] {
  const ranges: Range[] = [];
  for (let from = 0, at = 0; from < bytes; from += COPY_BLOCK_BYTES, at += HASH_BYTES) {
    const isSame =
      fresh.readInt32LE(at) === known.readInt32LE(at) &&
      fresh.readInt32LE(at + 4) === known.readInt32LE(at + 4);
    if (isSame) continue;
    const [last, to] = [ranges.at(-1), Math.min(from + COPY_BLOCK_BYTES, bytes)];
    if (last?.[1] === from) last[1] = to;
    else ranges.push([from, to]);
  }
  fresh.copy(known);
  return ranges;
}

function hashBytesOf(size: number): number {
  return blocksIn(size) * HASH_BYTES;
}
