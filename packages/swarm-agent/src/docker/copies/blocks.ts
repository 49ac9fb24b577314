import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import xxhash from "xxhash-wasm";
import { COPY_BLOCK_BYTES, COPY_STEP_BYTES } from "./limits.ts";
import type { Change } from "./records.ts";

const HASH_BYTES = 8;

/** What a store has of a file. */
export interface Content {
  readonly file: number;
  /** The last name that it was sent for. */
  path?: string;
  /** One for each block. Blocks after the last one count as zeros, so a store gets holes for them. */
  hashes: Buffer;
}

/** Finds the changed blocks of files, one file at a time. */
export class BlockReader {
  readonly #buffer = Buffer.allocUnsafe(COPY_STEP_BYTES);
  readonly #hash: (block: Uint8Array) => bigint;
  readonly #ofZeros: bigint;

  static async create(): Promise<BlockReader> {
    const hasher = await (loaded ??= xxhash());
    return new BlockReader((block) => hasher.h64Raw(block));
  }

  private constructor(hash: (block: Uint8Array) => bigint) {
    this.#hash = hash;
    this.#ofZeros = hash(new Uint8Array(COPY_BLOCK_BYTES));
  }

  /** The blocks that differ from `content`, and then the file's size and digest. Updates `content`. */
  async *changes(path: string, content: Content): AsyncGenerator<Change> {
    const { file } = content;
    const digest = createHash("sha256");
    const handle = await open(path);
    try {
      const { size: sizeMax } = await handle.stat();
      const hashes = this.#resized(content.hashes, sizeMax);
      let size = 0;
      for (let read = COPY_STEP_BYTES; size < sizeMax && read === COPY_STEP_BYTES; size += read) {
        const wanted = Math.min(COPY_STEP_BYTES, sizeMax - size);
        ({ bytesRead: read } = await handle.read(this.#buffer, 0, wanted, size));
        const own = hashes.subarray(hashBytesOf(size), hashBytesOf(size + read));
        for (const [from, to] of this.#compare(read, own))
          yield { type: "blocks", file, at: size + from, data: this.#buffer.subarray(from, to) };
        digest.update(own);
        if (read === COPY_STEP_BYTES) yield { type: "busy" };
      }
      content.hashes = hashes.subarray(0, hashBytesOf(size));
      yield { type: "file", file, size, digest: digest.digest("base64").slice(0, 16) };
    } finally {
      await handle.close();
    }
  }

  /** The ranges of the buffer whose hashes differ. Updates the hashes. */
  #compare(bytes: number, hashes: Buffer): [number, number][] {
    this.#buffer.fill(0, bytes, (hashes.length / HASH_BYTES) * COPY_BLOCK_BYTES);
    const ranges: [number, number][] = [];
    for (let from = 0, at = 0; from < bytes; from += COPY_BLOCK_BYTES, at += HASH_BYTES) {
      const hash = this.#hash(this.#buffer.subarray(from, from + COPY_BLOCK_BYTES));
      if (hash === hashes.readBigUInt64LE(at)) continue;
      hashes.writeBigUInt64LE(hash, at);
      const [last, to] = [ranges.at(-1), Math.min(from + COPY_BLOCK_BYTES, bytes)];
      if (last?.[1] === from) last[1] = to;
      else ranges.push([from, to]);
    }
    return ranges;
  }

  #resized(hashes: Buffer, size: number): Buffer {
    if (hashes.length >= hashBytesOf(size)) return hashes;
    const zeros = Buffer.allocUnsafe(HASH_BYTES);
    zeros.writeBigUInt64LE(this.#ofZeros);
    const larger = Buffer.allocUnsafe(hashBytesOf(size)).fill(zeros, hashes.length);
    hashes.copy(larger);
    return larger;
  }
}

let loaded: ReturnType<typeof xxhash> | undefined;

function hashBytesOf(size: number): number {
  return Math.ceil(size / COPY_BLOCK_BYTES) * HASH_BYTES;
}
