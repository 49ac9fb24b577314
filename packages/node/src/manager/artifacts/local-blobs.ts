import type { BlobReference } from "@waggle/swarm-state";
import { singleFlight } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import { DownloadQueue } from "../../protocols/blobs/download-queue.ts";
import { fetchBlob } from "../../protocols/blobs/fetch.ts";
import type { BlobReplica, OpenBlob, WantedBlob } from "../../protocols/blobs/messages.ts";
import type { BlobFiles } from "./blob-files.ts";
import { BLOB_FETCHES_AT_ONCE } from "./limits.ts";

/** How long an unreferenced blob is kept after its last upload or lookup. */
const BLOB_KEEP_MS: number = 24 * 3_600_000;

/**
 * Time after which a manager reads a blob again, to find damage while others still have a good
 * copy.
 */
const BLOB_VERIFY_MS: number = 7 * 24 * 3_600_000;

export interface LocalBlobsOptions {
  readonly nodeId: string;
  readonly files: BlobFiles;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborted when the manager stops. */
  readonly signal: AbortSignal;
  /** Called when a blob turns out to be missing or damaged. */
  readonly onLost: (digest: string) => void;
}

interface BlobUse {
  readonly isUsed: (digest: string) => boolean;
  /** Resolves when `isUsed` is up to date. */
  readonly catchUp: () => Promise<unknown>;
}

/**
 * When a blob was last wanted and last verified, in monotonic time. A restart resets both, which
 * only delays a deletion or a check.
 */
interface BlobTimes {
  wantedAtMs: number;
  verifiedAtMs: number;
}

/**
 * Fetches, checks and deletes this manager's blobs. Concurrent fetches or checks of the same blob
 * are deduplicated.
 */
export class LocalBlobs implements BlobReplica {
  readonly nodeId: string;
  readonly #options: LocalBlobsOptions;
  readonly #times = new Map<string, BlobTimes>();
  readonly #fetches = new Map<string, Promise<void>>();
  /** By the manager that is asked first, so that one that hangs does not delay the others. */
  readonly #queues = new Map<string | undefined, DownloadQueue>();
  readonly #checks = new Map<string, Promise<void>>();

  constructor(options: LocalBlobsOptions) {
    this.nodeId = options.nodeId;
    this.#options = options;
  }

  async read({ digest }: WantedBlob, offset: number): Promise<OpenBlob> {
    try {
      return await this.#options.files.read(digest, offset);
    } catch (error) {
      this.#options.onLost(digest);
      throw error;
    }
  }

  verify({ digest }: WantedBlob): Promise<void> {
    const { files, clock, logger, onLost } = this.#options;
    return singleFlight(this.#checks, digest, async () => {
      this.#timesOf(digest).verifiedAtMs = clock.monotonic();
      if (!(await files.removeIfDamaged(digest))) return;
      logger.warn("deleted a damaged blob; it is fetched from another manager", { digest });
      onLost(digest);
    });
  }

  /** Keeps the blob for a day, also without an artifact. */
  want(digest: string): void {
    this.#timesOf(digest).wantedAtMs = this.#options.clock.monotonic();
  }

  /**
   * Fetches those of the blobs that are missing.
   * @param rebuild - A cheaper source of a blob's content. If it has none, fails, or gives other
   *   bytes, the holders are asked.
   */
  async fetch(
    blobs: readonly BlobReference[],
    holders: readonly BlobReplica[],
    rebuild?: (blob: BlobReference) => AsyncIterable<Uint8Array> | undefined,
  ): Promise<void> {
    const { files, clock, logger, signal } = this.#options;
    const queue = this.#queues.getOrInsertComputed(
      holders[0]?.nodeId,
      () => new DownloadQueue(clock),
    );
    const waiting = [...blobs];
    const work = async (): Promise<void> => {
      for (let blob; (blob = waiting.shift());) await fetchOne(blob);
    };
    const fetchOne = (blob: BlobReference): Promise<void> => {
      const { digest } = blob;
      this.want(digest);
      return singleFlight(this.#fetches, digest, async () => {
        if (await files.has(blob)) return;
        try {
          const content = rebuild?.(blob);
          if (content !== undefined) {
            await files.write(blob, content);
            return;
          }
        } catch (error) {
          signal.throwIfAborted();
          logger.info("cannot rebuild a blob; it is fetched whole", {
            digest,
            error: messageOf(error),
          });
        }
        const start = () => fetchBlob({ digest }, { holders, clock, signal });
        await files.writeChecked(blob, queue.run(blob.size, start, signal));
      });
    };
    const results = await Promise.allSettled(Array.from({ length: BLOB_FETCHES_AT_ONCE }, work));
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  /** Deletes the blobs that are neither used nor wanted, and checks those whose check is due. */
  async tidy({ isUsed, catchUp }: BlobUse): Promise<void> {
    const { files, clock, signal } = this.#options;
    const present = new Set(await files.list());
    if (present.size > 0) await catchUp();
    const isOld = (atMs: number, ageMs: number): boolean => clock.monotonic() - atMs >= ageMs;
    for (const digest of present) this.#timesOf(digest);
    for (const [digest, { wantedAtMs, verifiedAtMs }] of this.#times) {
      signal.throwIfAborted();
      if (isOld(wantedAtMs, BLOB_KEEP_MS) && !isUsed(digest)) {
        this.#times.delete(digest);
        await files.remove(digest);
      } else if (present.has(digest) && isOld(verifiedAtMs, BLOB_VERIFY_MS)) {
        await this.verify({ digest });
      }
    }
  }

  #timesOf(digest: string): BlobTimes {
    const nowMs = this.#options.clock.monotonic();
    const times = this.#times.get(digest) ?? { wantedAtMs: nowMs, verifiedAtMs: nowMs };
    this.#times.set(digest, times);
    return times;
  }
}
