import { join } from "node:path";
import { createNodeVfs, type Vfs } from "@waggle/raft-storage/file";
import type { BlobReference } from "@waggle/swarm-state";
import {
  onAbort,
  oneAtATime,
  type PeriodicWork,
  runPeriodically,
} from "@waggle/swarm-state/internal";
import { type Clock, withUnrefTimers } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { Disk } from "../../base/platform.ts";
import { SHARED_BLOB_KEEP_MS, SHARED_BYTES_MAX } from "./limits.ts";
import { SharedBlob } from "./shared-blob.ts";

/** The share of the spare disk space for the cache. The Engine needs the rest to unpack. */
const SPARE_SPACE_SHARE = 1 / 5;

/** Interval at which the disk is measured while the cache holds a blob. */
const SPACE_CHECK_MS = 1_000;

export interface SharedBlobCacheOptions {
  readonly folder: string;
  readonly disk: Pick<Disk, "blobs" | "remove">;
  /** The free bytes that the node and its tasks can spare. Negative if the disk is too full. */
  readonly spareBytes: () => Promise<number>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Fills a blob of the cache. If the disk fails, the blob is discarded, and nothing rejects. */
export interface SharedBlobWriter {
  /** `undefined` once the blob is discarded. */
  readonly key: () => string | undefined;
  readonly append: (piece: Uint8Array) => Promise<void>;
  /** Discards the blob unless it is complete. */
  readonly end: () => void;
}

/**
 * The blobs that a worker keeps for others. Each goes a while after it is complete. As the disk
 * fills, the oldest go early.
 */
export class SharedBlobCache {
  readonly #options: SharedBlobCacheOptions;
  readonly #vfs: Vfs;
  /** By digest, the oldest first. */
  readonly #blobs = new Map<string, SharedBlob>();
  /** Measurements and changes take turns, so that each sees the space that the others took. */
  readonly #serialize = oneAtATime();
  #files = 0;
  #spaceChecks: PeriodicWork | undefined;
  #isClosed = false;

  constructor(options: SharedBlobCacheOptions) {
    this.#options = options;
    this.#vfs = options.disk.blobs ?? createNodeVfs();
  }

  get(digest: string): SharedBlob | undefined {
    return this.#blobs.get(digest);
  }

  /** `undefined` if the blob is here already, or does not fit. */
  async add(reference: BlobReference): Promise<SharedBlobWriter | undefined> {
    const { digest } = reference;
    const warn = (error: unknown): undefined => {
      const fields = { digest, error: messageOf(error) };
      this.#options.logger.warn("cannot keep a blob for other workers", fields);
    };
    const blob = await this.#serialize(() => this.#create(reference)).catch(warn);
    if (blob === undefined) return undefined;
    const discard = (): void => void this.#serialize(() => this.#discard(digest, blob)).catch(warn);
    return {
      key: () => (blob.discarded.aborted ? undefined : blob.key),
      append: (piece) =>
        blob.append(piece).catch(async (error: unknown) => {
          warn(error);
          await this.#serialize(() => this.#discard(digest, blob)).catch(warn);
        }),
      end: () => {
        if (blob.length < blob.size) {
          discard();
          return;
        }
        const cancel = this.#options.clock.setTimer(SHARED_BLOB_KEEP_MS, discard, { ref: false });
        onAbort(blob.discarded, cancel);
      },
    };
  }

  /** Deletes all blobs, and takes no others. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#serialize(() => this.#shrinkTo(0));
  }

  async #create({ digest, size }: BlobReference): Promise<SharedBlob | undefined> {
    const { folder, clock, logger } = this.#options;
    if (this.#isClosed || this.#blobs.has(digest)) return undefined;
    const bytesMax = await this.#budget();
    const growing = [...this.#blobs.values()].filter((blob) => blob.length < blob.size);
    if (sumOf(growing, "size") + size > bytesMax) return undefined;
    await this.#shrinkTo(bytesMax - size);
    await this.#vfs.makeDirectory(folder);
    const path = join(folder, `${digest.slice("sha256:".length)}.${(this.#files += 1)}`);
    const blob = new SharedBlob({ size, path, vfs: this.#vfs, clock });
    this.#blobs.set(digest, blob);
    this.#spaceChecks ??= runPeriodically(
      { clock: withUnrefTimers(clock), logger },
      "check the disk space for shared blobs",
      SPACE_CHECK_MS,
      () => this.#serialize(async () => this.#shrinkTo(await this.#budget())),
    );
    return blob;
  }

  async #budget(): Promise<number> {
    const spareBytes = (await this.#options.spareBytes()) + sumOf(this.#blobs.values(), "length");
    return Math.min(spareBytes * SPARE_SPACE_SHARE, SHARED_BYTES_MAX);
  }

  /** Discards complete blobs before growing ones, and older before newer ones. */
  async #shrinkTo(bytesMax: number): Promise<void> {
    const isGrowing = ([, blob]: [string, SharedBlob]): number => Number(blob.length < blob.size);
    let bytes = sumOf(this.#blobs.values(), "size");
    for (const [digest, blob] of [...this.#blobs].sort((a, b) => isGrowing(a) - isGrowing(b))) {
      if (bytes <= bytesMax) break;
      bytes -= blob.size;
      await this.#discard(digest, blob);
    }
  }

  async #discard(digest: string, blob: SharedBlob): Promise<void> {
    if (this.#blobs.get(digest) !== blob) return;
    this.#blobs.delete(digest);
    if (this.#blobs.size === 0) {
      this.#spaceChecks?.stop();
      this.#spaceChecks = undefined;
    }
    await blob.close().finally(() => this.#options.disk.remove(blob.path));
  }
}

function sumOf(blobs: Iterable<SharedBlob>, measure: "size" | "length"): number {
  return [...blobs].reduce((sum, blob) => sum + blob[measure], 0);
}
