// The base artifacts of a packed (delta) upload. Offsets refer to the concatenation of their blobs,
// in the order in which the state lists them.
import {
  applyDelta,
  decodeBlocks,
  type IndexedBlob,
  unpackGzipLayer,
  writeIndex,
} from "@waggle/client/internal/packing";
import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import type { BlobReference, View } from "@waggle/swarm-state";
import { findArtifact } from "@waggle/swarm-state/internal";
import { NodeError } from "../../base/errors.ts";
import { BLOB_CHUNK_BYTES } from "../../protocols/blobs/limits.ts";
import type { BlobFiles } from "./blob-files.ts";
import { BASE_CHUNKS_MAX, DELTA_BYTES_MAX } from "./limits.ts";

interface PlacedBlob extends BlobReference {
  readonly position: number;
}

interface Chunk {
  readonly start: number;
  /** The filled part of `buffer`. */
  readonly bytes: Uint8Array;
  readonly buffer: Uint8Array;
}

/** The images and bundles from which an upload takes the pieces that have not changed. */
export class DeltaBases {
  readonly artifacts: readonly string[];
  /** The upload that `unpack` has read to its end, unless it was large. */
  delta: Uint8Array | undefined;
  readonly #files: BlobFiles;
  readonly #blobs: PlacedBlob[] = [];
  /**
   * Cached chunks, most recent first. Reads are mostly sequential, but a duplicated file causes a
   * jump and a return.
   */
  #chunks: Chunk[] = [];

  constructor(files: BlobFiles, view: View, artifacts: readonly string[]) {
    this.artifacts = artifacts;
    this.#files = files;
    let position = 0;
    for (const blob of artifacts.flatMap((digest) => findArtifact(view, digest)?.blobs ?? [])) {
      this.#blobs.push({ ...blob, position });
      position += blob.size;
    }
  }

  /**
   * Indexes the pieces as they are on disk now, so a damaged file merely contributes fewer useful
   * ones.
   */
  index(except: readonly string[]): AsyncIterable<Uint8Array> {
    return writeIndex(this.#open(new Set(except)));
  }

  /** The content of a packed upload. @throws NodeError `invalid-argument`, `unavailable` */
  unpack(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    return refusingDamage(this.#apply(decodeBlocks(this.#captureDelta(packed))));
  }

  /** Like {@link unpack}, for an upload that may begin with a gzip stream. */
  async *unpackLayer(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const blocks = decodeBlocks(this.#captureDelta(packed));
    yield* refusingDamage(unpackGzipLayer(blocks, (rest) => this.#apply(rest)));
    // Only an upload whose first block is empty is a delta too.
    if (this.delta?.subarray(0, 3).some(Boolean) === true) this.delta = undefined;
  }

  #apply(blocks: AsyncIterable<Buffer>): AsyncIterable<Uint8Array> {
    return applyDelta(blocks, (position, bytesMax) => this.#at(position, bytesMax));
  }

  async *#captureDelta(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    // The buffer is uninitialized, so only the pages that are written use memory.
    const kept = Buffer.allocUnsafe(DELTA_BYTES_MAX);
    let bytes = 0;
    for await (const chunk of packed) {
      if (bytes + chunk.length <= kept.length) kept.set(chunk, bytes);
      bytes += chunk.length;
      yield chunk;
    }
    this.delta = bytes <= kept.length ? kept.subarray(0, bytes) : undefined;
  }

  *#open(skipped: Set<string>): Generator<IndexedBlob> {
    for (const blob of this.#blobs) {
      if (!skipped.has(blob.digest)) {
        yield { ...blob, content: withPeriodicGc(this.#readable(blob)) };
      }
      skipped.add(blob.digest);
    }
  }

  /** Reads a blob, stopping early if its file is missing or unreadable. */
  async *#readable(blob: BlobReference): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < blob.size;) {
      const chunk = await this.#files.readAt(blob, at, Buffer.allocUnsafe(BLOB_CHUNK_BYTES));
      if (chunk.length === 0) return;
      at += chunk.length;
      yield chunk;
    }
  }

  async #at(position: number, bytesMax: number): Promise<Uint8Array> {
    const chunk =
      this.#chunks.find(
        ({ start, bytes }) => position >= start && position < start + bytes.length,
      ) ?? (await this.#readFrom(position));
    this.#chunks = [...new Set([chunk, ...this.#chunks])];
    return chunk.bytes.subarray(position - chunk.start, position - chunk.start + bytesMax);
  }

  async #readFrom(start: number): Promise<Chunk> {
    const blob = this.#blobs.find(({ position, size }) => start < position + size);
    // Reuse the evicted chunk's buffer: chunks live so long that only a full garbage collection
    // would free it.
    const oldest = this.#chunks.length < BASE_CHUNKS_MAX ? undefined : this.#chunks.pop();
    const buffer = oldest?.buffer ?? Buffer.allocUnsafe(BLOB_CHUNK_BYTES);
    const bytes = blob && (await this.#files.readAt(blob, start - blob.position, buffer));
    if (bytes !== undefined && bytes.length > 0) return { start, bytes, buffer };
    throw new NodeError(
      "unavailable",
      "this manager lacks a layer that the upload builds on. Nothing was stored. Deploy again.",
    );
  }
}

async function* refusingDamage(content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* content;
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    const message = `the upload cannot be unpacked: ${cause.message}. Nothing was stored.`;
    throw new NodeError("invalid-argument", message, { cause });
  }
}
