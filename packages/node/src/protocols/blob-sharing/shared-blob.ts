import { randomBytes } from "node:crypto";
import type { Vfs, VfsFile } from "@waggle/raft-storage/file";
import { orTimeout } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { BLOB_CHUNK_BYTES } from "../blobs/limits.ts";
import { SOURCE_KEEPALIVE_MS } from "./limits.ts";

export interface SharedBlobOptions {
  readonly size: number;
  readonly path: string;
  readonly vfs: Vfs;
  readonly clock: Clock;
}

/**
 * The file in which a worker keeps a blob for others. They can read it while it grows. It is never
 * synced, because it does not outlive the process, and each reader checks what it gets.
 */
export class SharedBlob {
  /** Secret. See `ticketFor`. */
  readonly key: string = randomBytes(32).toString("base64");
  readonly size: number;
  readonly path: string;
  /** The bytes that are in the file. */
  length = 0;
  readonly #options: SharedBlobOptions;
  readonly #discarded = new AbortController();
  #file: VfsFile | undefined;
  /** The last piece of a growing blob. Readers that keep up get it without the disk. */
  #newest: Uint8Array = new Uint8Array();
  #writing: Promise<unknown> = Promise.resolve();
  #changed = Promise.withResolvers<undefined>();

  constructor(options: SharedBlobOptions) {
    this.size = options.size;
    this.path = options.path;
    this.#options = options;
  }

  /** Aborted when the blob is discarded. */
  get discarded(): AbortSignal {
    return this.#discarded.signal;
  }

  /** Adds a checked piece. Call it only after the previous call has ended. */
  append(piece: Uint8Array): Promise<void> {
    const writing = this.#write(piece);
    this.#writing = writing.catch(() => undefined);
    return writing;
  }

  /** The bytes from this offset on, with empty chunks as keepalives. */
  async *read(offset: number): AsyncGenerator<Uint8Array, void> {
    const { vfs, clock } = this.#options;
    let file: VfsFile | undefined;
    try {
      for (let at = offset; at < this.size;) {
        this.discarded.throwIfAborted();
        if (at >= this.length) {
          const waited = await orTimeout(clock, SOURCE_KEEPALIVE_MS, this.#changed.promise);
          if (waited === "timeout" || at > this.length) yield new Uint8Array();
          continue;
        }
        const inNewest = at - (this.length - this.#newest.length);
        if (inNewest >= 0) {
          const chunk = this.#newest.subarray(inNewest, inNewest + BLOB_CHUNK_BYTES);
          at += chunk.length;
          yield chunk;
          continue;
        }
        file ??= await vfs.open(this.path, "read");
        const chunk = Buffer.allocUnsafe(Math.min(BLOB_CHUNK_BYTES, this.length - at));
        const count = await file.read(chunk, at);
        if (count === 0) throw new NodeError("unavailable", "its copy ends too early");
        at += count;
        yield chunk.subarray(0, count);
      }
    } finally {
      await file?.close();
    }
  }

  /** Ends all reads, and closes the file. The caller deletes it. */
  async close(): Promise<void> {
    this.#discarded.abort(new NodeError("unavailable", "it has deleted its copy"));
    this.#changed.resolve(undefined);
    await this.#writing;
    await this.#file?.close();
  }

  async #write(piece: Uint8Array): Promise<void> {
    if (this.discarded.aborted) return;
    const file = (this.#file ??= await this.#options.vfs.open(this.path, "create"));
    for (let at = 0; at < piece.length;) {
      at += await file.write(piece.subarray(at), this.length + at);
    }
    this.length += piece.length;
    this.#newest = this.length < this.size ? piece : new Uint8Array();
    this.#changed.resolve(undefined);
    this.#changed = Promise.withResolvers();
    if (this.length < this.size) return;
    this.#file = undefined;
    await file.close();
  }
}
