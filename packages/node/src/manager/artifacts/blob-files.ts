import { createHash, type Hash } from "node:crypto";
import { join } from "node:path";
import { createNodeVfs, type Vfs, type VfsFile } from "@waggle/raft-storage/file";
import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import type { BlobReference } from "@waggle/swarm-state";
import { isDigest, oneAtATime } from "@waggle/swarm-state/internal";
import { codeOf, ignoreMissing, NodeError } from "../../base/errors.ts";
import type { Disk } from "../../base/platform.ts";
import { BLOB_CHUNK_BYTES } from "../../protocols/blobs/limits.ts";
import type { OpenBlob } from "../../protocols/blobs/messages.ts";
import { BLOB_FOLDER } from "../../member-files.ts";
import { BlobSpaceGuard } from "./blob-space-guard.ts";

/**
 * Bytes of a blob between two syncs. The Raft log may have to wait for all that the disk has not
 * written yet.
 */
const BLOB_SYNC_BYTES = 16 * 1024 * 1024;

/**
 * Bytes of a blob in one write. A socket delivers as much in one turn of the event loop. With
 * smaller writes, received chunks would queue until only a full garbage collection frees them.
 */
const BLOB_WRITE_BYTES = 2 * 1024 * 1024;

/**
 * The blobs of a manager, as files that are named by their digests. A file gets its name when it is
 * complete and durable.
 */
export class BlobFiles {
  readonly room: BlobSpaceGuard;
  readonly #disk: Disk;
  readonly #vfs: Vfs;
  readonly #folder: string;
  /** The names of the files that are being written. */
  readonly #partial = new Set<string>();
  #writes = 0;
  /** Serializes syncs, because each blocks one of the few threads that the Raft log also needs. */
  readonly #serialize = oneAtATime();

  constructor(disk: Disk, dataDirectory: string) {
    this.#disk = disk;
    this.#vfs = disk.blobs ?? createNodeVfs();
    this.#folder = join(dataDirectory, BLOB_FOLDER);
    this.room = new BlobSpaceGuard(disk, dataDirectory);
  }

  /** The digests of all files. Deletes what interrupted writes have left. */
  async list(): Promise<string[]> {
    const names = (await this.#vfs.list(this.#folder).catch(ignoreMissing)) ?? [];
    for (const name of names) {
      if (name.endsWith(".part") && !this.#partial.has(name)) {
        await this.#disk.remove(join(this.#folder, name));
      }
    }
    return names.map((name) => `sha256:${name}`).filter(isDigest);
  }

  /** Returns a blob's size, or `undefined` if there is no such file. */
  async sizeOf(digest: string): Promise<number | undefined> {
    const file = await this.#vfs.open(this.#pathOf(digest), "read").catch(ignoreMissing);
    if (file === undefined) return undefined;
    return file.size().finally(() => file.close());
  }

  async has({ digest, size }: BlobReference): Promise<boolean> {
    return (await this.sizeOf(digest)) === size;
  }

  /** @throws NodeError `unavailable` if there is no such file. */
  async read(digest: string, offset = 0): Promise<OpenBlob> {
    const size = await this.sizeOf(digest);
    if (size === undefined) throw new NodeError("unavailable", "it has no copy");
    return { size, chunks: withPeriodicGc(this.#chunks(digest, offset, size)) };
  }

  /**
   * Reads a blob from this byte on, and resolves to the filled part of `into`. That is empty at the
   * end, and after a failure.
   */
  async readAt(
    { digest, size }: BlobReference,
    offset: number,
    into: Uint8Array,
  ): Promise<Uint8Array> {
    try {
      const file = await this.#vfs.open(this.#pathOf(digest), "read");
      const reading = file.read(into.subarray(0, size - offset), offset);
      return into.subarray(0, await reading.finally(() => file.close()));
    } catch {
      return new Uint8Array();
    }
  }

  /**
   * Deletes the file if it does not match its digest, or cannot be read. Resolves to whether it
   * did.
   */
  async removeIfDamaged(digest: string): Promise<boolean> {
    const hash = createHash("sha256");
    try {
      for await (const chunk of (await this.read(digest)).chunks) hash.update(chunk);
    } catch (error) {
      if (codeOf(error) !== "EIO") throw error;
    }
    const isDamaged = digestOf(hash) !== digest;
    if (isDamaged) await this.remove(digest);
    return isDamaged;
  }

  /**
   * Verifies and stores a blob.
   * @throws NodeError `invalid-argument` if the content does not match the digest, `unavailable` if
   *   the disk is full. No file is left then.
   */
  write(blob: BlobReference, content: AsyncIterable<Uint8Array>): Promise<void> {
    return this.writeChecked(blob, verifyDigest(blob, content));
  }

  /** Like {@link write}, for a stream that fails by itself unless it matches the digest. */
  async writeChecked(blob: BlobReference, content: AsyncIterable<Uint8Array>): Promise<void> {
    const { digest, size } = blob;
    await this.#store(requireSize(blob, content), digest.slice(-12), size, () => digest);
  }

  /** Like {@link write}, for content whose digest and size are known only at its end. */
  writeUnknown(content: AsyncIterable<Uint8Array>): Promise<BlobReference> {
    const hash = createHash("sha256");
    return this.#store(hashing(content, hash), "new", undefined, () => digestOf(hash));
  }

  remove(digest: string): Promise<void> {
    return this.#disk.remove(this.#pathOf(digest));
  }

  /** @param finalDigest - Called after the content has ended. */
  async #store(
    content: AsyncIterable<Uint8Array>,
    label: string,
    knownSize: number | undefined,
    finalDigest: () => string,
  ): Promise<BlobReference> {
    const name = `${(this.#writes += 1)}.${label}.part`;
    const path = join(this.#folder, name);
    // Without a size, the claim covers the bytes until it is renewed.
    const claim = { bytes: knownSize ?? BLOB_SYNC_BYTES + BLOB_WRITE_BYTES };
    this.#partial.add(name);
    try {
      await this.room.claim(claim);
      await this.#vfs.makeDirectory(this.#folder);
      const file = await this.#vfs.open(path, "create");
      const size = await this.#fill(file, knownSize, content, claim).finally(() => file.close());
      const digest = finalDigest();
      await this.#vfs.rename(path, this.#pathOf(digest));
      await this.#serialize(() => this.#vfs.syncDirectory(this.#folder));
      return { digest, size };
    } catch (error) {
      await this.#disk.remove(path).catch(() => undefined);
      throw error;
    } finally {
      this.room.release(claim);
      this.#partial.delete(name);
    }
  }

  /** Resolves to the size of the file. */
  async #fill(
    file: VfsFile,
    size: number | undefined,
    content: AsyncIterable<Uint8Array>,
    claim: { bytes: number },
  ): Promise<number> {
    let [written, synced] = [0, 0];
    // One sync runs while the next bytes are written.
    let syncing = Promise.resolve();
    try {
      const batchBytes = Math.min((size ?? Infinity) + 1, BLOB_WRITE_BYTES);
      for await (const chunk of inBatches(withPeriodicGc(content), batchBytes)) {
        for (let at = 0; at < chunk.length;) {
          at += await file.write(chunk.subarray(at), written + at);
        }
        written += chunk.length;
        if (size !== undefined) claim.bytes = size - written;
        if (written - synced < BLOB_SYNC_BYTES) continue;
        await syncing;
        await this.room.claim(claim);
        synced = written;
        syncing = this.#serialize(() => file.sync());
      }
    } finally {
      await syncing;
    }
    await this.#serialize(() => file.sync());
    return written;
  }

  async *#chunks(digest: string, offset: number, size: number): AsyncGenerator<Uint8Array, void> {
    const file = await this.#vfs.open(this.#pathOf(digest), "read");
    try {
      for (let at = offset; at < size;) {
        const chunk = Buffer.allocUnsafe(Math.min(BLOB_CHUNK_BYTES, size - at));
        const count = await file.read(chunk, at);
        if (count === 0) throw new NodeError("unavailable", "its copy ends too early");
        at += count;
        yield chunk.subarray(0, count);
      }
    } finally {
      await file.close();
    }
  }

  #pathOf(digest: string): string {
    if (isDigest(digest)) return join(this.#folder, digest.slice("sha256:".length));
    throw new NodeError(
      "invalid-argument",
      `a digest is "sha256:" and 64 hexadecimal digits, not ${JSON.stringify(digest)}`,
    );
  }
}

/** Copies the chunks into batches of this size. Each batch overwrites the one before it. */
async function* inBatches(
  chunks: AsyncIterable<Uint8Array>,
  bytes: number,
): AsyncGenerator<Uint8Array> {
  const batch = Buffer.allocUnsafe(bytes);
  let filled = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      const part = chunk.subarray(at, at + bytes - filled);
      batch.set(part, filled);
      at += part.length;
      filled = (filled + part.length) % bytes;
      if (filled === 0) yield batch;
    }
  }
  yield batch.subarray(0, filled);
}

async function* verifyDigest(
  { digest, size }: BlobReference,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  yield* hashing(content, hash);
  if (digestOf(hash) !== digest) throw mismatch(digest, size);
}

async function* requireSize(
  { digest, size }: BlobReference,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of content) {
    if ((bytes += chunk.length) > size) break;
    yield chunk;
  }
  if (bytes !== size) throw mismatch(digest, size);
}

async function* hashing(
  content: AsyncIterable<Uint8Array>,
  hash: Hash,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of content) {
    hash.update(chunk);
    yield chunk;
  }
}

function digestOf(hash: Hash): string {
  return `sha256:${hash.digest("hex")}`;
}

function mismatch(digest: string, size: number): NodeError {
  return new NodeError(
    "invalid-argument",
    `the content is not the blob ${digest} of ${size} bytes. Nothing was stored.`,
  );
}
