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

/** The sender's record of a data file: the content of one file in a copy store. */
export interface DataFileState {
  readonly file: number;
  /** The last name that it was sent for. */
  path?: string;
  /**
   * The block hashes, concatenated, with one character per byte. Blocks beyond them count as zeros,
   * and become holes in the store.
   */
  hashes: string;
}

/**
 * The blocks that differ from `content`, and then the file's size and digest. Updates `content`.
 */
export function* changedBlocks(path: string, content: DataFileState): Generator<CopyRecord> {
  const { file } = content;
  const fd = openSync(path, "r");
  try {
    const { size: sizeMax } = fstatSync(fd);
    const hashes = Buffer.alloc(hashBytesOf(sizeMax), HASH_OF_ZEROS);
    hashes.write(content.hashes, "latin1");
    let size = 0;
    for (let read = COPY_STEP_BYTES; size < sizeMax && read === COPY_STEP_BYTES; size += read) {
      read = readSync(fd, buffer, 0, Math.min(COPY_STEP_BYTES, sizeMax - size), size);
      for (const [from, to] of compare(read, hashes.subarray(hashBytesOf(size)))) {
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

/** The ranges of the buffer whose hashes differ. Updates the hashes. */
function compare(bytes: number, hashes: Buffer): [number, number][] {
  buffer.fill(0, bytes, Math.ceil(bytes / COPY_BLOCK_BYTES) * COPY_BLOCK_BYTES);
  const ranges: [number, number][] = [];
  for (let from = 0, at = 0; from < bytes; from += COPY_BLOCK_BYTES, at += HASH_BYTES) {
    const hash = hasher.h64Raw(buffer.subarray(from, from + COPY_BLOCK_BYTES));
    if (hash === hashes.readBigUInt64LE(at)) continue;
    hashes.writeBigUInt64LE(hash, at);
    const [last, to] = [ranges.at(-1), Math.min(from + COPY_BLOCK_BYTES, bytes)];
    if (last?.[1] === from) last[1] = to;
    else ranges.push([from, to]);
  }
  return ranges;
}

function hashBytesOf(size: number): number {
  return blocksIn(size) * HASH_BYTES;
}
