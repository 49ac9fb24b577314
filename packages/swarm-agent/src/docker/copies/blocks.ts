import { createHash } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import xxhash from "xxhash-wasm";
import { COPY_BLOCK_BYTES, COPY_STEP_BYTES } from "./limits.ts";
import type { Change } from "./records.ts";

const HASH_BYTES = 8;
/** Four times as fast as SHA-256 in hardware, which shortens a pause as much. */
const hasher = await xxhash();
const HASH_OF_ZEROS = Buffer.alloc(HASH_BYTES);
HASH_OF_ZEROS.writeBigUInt64LE(hasher.h64Raw(new Uint8Array(COPY_BLOCK_BYTES)));
/** A thread reads one file at a time. */
const buffer = Buffer.allocUnsafe(COPY_STEP_BYTES);

/** What a store has of a file. */
export interface Content {
  readonly file: number;
  /** The last name that it was sent for. */
  path?: string;
  /** One for each block, with one character per byte. Further blocks count as zeros, so a store gets holes for them. */
  hashes: string;
}

/** The blocks that differ from `content`, and then the file's size and digest. Updates `content`. */
export function* changedBlocks(path: string, content: Content): Generator<Change> {
  const { file } = content;
  const fd = openSync(path, "r");
  try {
    const { size: sizeMax } = fstatSync(fd);
    const hashes = Buffer.alloc(hashBytesOf(sizeMax), HASH_OF_ZEROS);
    hashes.write(content.hashes, "latin1");
    let size = 0;
    for (let read = COPY_STEP_BYTES; size < sizeMax && read === COPY_STEP_BYTES; size += read) {
      read = readSync(fd, buffer, 0, Math.min(COPY_STEP_BYTES, sizeMax - size), size);
      for (const [from, to] of compare(read, hashes.subarray(hashBytesOf(size))))
        yield { type: "blocks", file, at: size + from, data: buffer.subarray(from, to) };
      if (read === COPY_STEP_BYTES) yield { type: "busy" };
    }
    content.hashes = hashes.toString("latin1", 0, hashBytesOf(size));
    const digest = createHash("sha256")
      .update(content.hashes, "latin1")
      .digest()
      .toString("base64", 0, 9);
    yield { type: "file", file, size, digest };
  } finally {
    closeSync(fd);
  }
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
  return Math.ceil(size / COPY_BLOCK_BYTES) * HASH_BYTES;
}
