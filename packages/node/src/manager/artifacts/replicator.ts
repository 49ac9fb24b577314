import type { ControlApi } from "@waggle/swarm-manager";
import type { Artifact, SwarmStore } from "@waggle/swarm-state";
import { holdersOf, type Reconciler, WorkQueue } from "@waggle/swarm-state/internal";
import { type Clock, queueClock } from "../../base/clock.ts";
import type { Conditions } from "../../base/conditions.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { BlobReplica } from "../../protocols/blobs/messages.ts";
import type { BlobFiles } from "./blob-files.ts";
import type { LocalBlobs } from "./local-blobs.ts";
import { InsufficientSpaceError } from "./blob-space-guard.ts";

/** Interval in which a manager compares all its files with the state. */
const STORE_CHECK_INTERVAL_MS = 600_000;
/** Delay before a manager retries fetching missing blobs. */
const STORE_RETRY_MS = 10_000;

export interface ArtifactReplicatorOptions {
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly control: Pick<ControlApi, "getCluster" | "updateArtifact">;
  readonly files: BlobFiles;
  readonly own: LocalBlobs;
  /** The other managers. */
  readonly others: () => readonly BlobReplica[];
  readonly conditions: Conditions;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/**
 * Work queue keys other than artifact ids. They run after those, in this order. Keys that have
 * failed run last.
 */
const DISK_SPACE_KEY = "disk-space";
const TIDY = "tidy";

/** No other manager has delivered the blobs of an artifact, or this one could not store them. */
class CopyError extends Error {}

/**
 * Makes this manager's files match the artifacts of the state, and records there which of them it
 * has.
 */
export class ArtifactReplicator {
  /** The bytes that further blobs may take, as of the last check. */
  availableBytes: number | undefined;
  readonly #options: ArtifactReplicatorOptions;
  readonly #queue: WorkQueue;

  constructor(options: ArtifactReplicatorOptions) {
    const { store, clock, logger } = options;
    this.#options = options;
    const reconciler: Reconciler = {
      allKeys: (view) => [
        ...Array.from(view.list("artifact"), ({ id }) => id),
        DISK_SPACE_KEY,
        TIDY,
      ],
      // Also artifacts that this manager holds: after a restart, the last entries are applied only
      // now.
      keysOf: ({ type, object }) =>
        object.kind === "artifact" && type !== "delete" ? [object.id] : [],
      placeOf: (key) => {
        const isFailing = this.#queue.failures.some((failure) => failure.key === key);
        return { lane: "", rank: isFailing ? 3 : [DISK_SPACE_KEY, TIDY].indexOf(key) + 1 };
      },
      reconcile: async (key) => {
        if (key === DISK_SPACE_KEY) return this.#report();
        if (key === TIDY) await this.#tidy().catch(warn);
        else await this.#fetchMissing(key).finally(() => this.#queue.add(DISK_SPACE_KEY));
        return undefined;
      },
      parallelMax: 1,
      resyncMs: STORE_CHECK_INTERVAL_MS,
      retry: { minMs: STORE_RETRY_MS, maxMs: STORE_RETRY_MS },
    };
    const warn = (error: unknown): void => {
      if (!options.signal.aborted) {
        logger.warn("cannot check the blobs", { error: messageOf(error) });
      }
    };
    this.#queue = new WorkQueue(reconciler, {
      store,
      clock: queueClock(clock),
      // Failures of artifact keys are reported as a node condition instead of being logged.
      onFailure: ({ key, error, count }) => {
        if (key === DISK_SPACE_KEY && count === 1) warn(error);
      },
    });
  }

  /** Compares these artifacts with the files soon, and the disk with its reserve. */
  check(artifacts: Iterable<Pick<Artifact, "id">>): void {
    for (const { id } of artifacts) this.#queue.add(id);
    this.#queue.add(DISK_SPACE_KEY);
  }

  /** Waits until no more files are written. Call it after aborting `signal`. */
  async stop(): Promise<void> {
    await this.#queue.stop();
    this.#options.conditions.set("store", []);
  }

  /**
   * Fetches the missing blobs of an artifact.
   * @throws CopyError; ControlError if the state cannot be written.
   */
  async #fetchMissing(id: string): Promise<void> {
    const { store, control, files, own, others } = this.#options;
    const { nodeId } = own;
    const { digest, blobs } = store.view().get("artifact", id) ?? {};
    if (digest === undefined || blobs === undefined) return;
    const holders = (): readonly string[] => {
      const artifact = store.view().get("artifact", id);
      return artifact === undefined ? [] : holdersOf(store.view(), artifact);
    };
    const missing = [];
    for (const blob of blobs) if (!(await files.has(blob).catch(() => false))) missing.push(blob);
    if (missing.length > 0) {
      if (holders().includes(nodeId)) {
        await control.updateArtifact({ digest, nodeId, hasBlobs: false });
      }
      const sources = others().filter((other) => holders().includes(other.nodeId));
      // No manager has the blobs. `swarm-node explain` reports that, and a new upload updates the
      // artifact, which queues it again.
      if (sources.length === 0) return;
      await own.fetch(missing, sources).catch((cause: unknown) => {
        throw new CopyError(messageOf(cause), { cause });
      });
    }
    if (missing.length > 0 || !holders().includes(nodeId)) {
      await control.updateArtifact({ digest, nodeId, hasBlobs: true });
    }
  }

  /**
   * Reports a full disk or a failed copy. Resolves to the time of the next check of a full disk.
   */
  async #report(): Promise<number | undefined> {
    const { files, conditions, clock } = this.#options;
    const { room: spaceGuard } = files;
    this.availableBytes = await spaceGuard.available();
    const errors = this.#queue.failures.map(({ error }) => error);
    const failure = errors.find((error) => error instanceof CopyError);
    const isFull =
      spaceGuard.refusals > 0 &&
      (this.availableBytes < 0 || failure?.cause instanceof InsufficientSpaceError);
    const copying =
      failure && `It cannot copy an image or bundle, and tries again: ${failure.message}`;
    const message = isFull ? spaceGuard.problem : copying;
    conditions.set("store", message === undefined ? [] : [{ kind: "store", message }]);
    return isFull ? clock.awake() + STORE_RETRY_MS : undefined;
  }

  async #tidy(): Promise<void> {
    const { store, control, own } = this.#options;
    await own.tidy({
      isUsed: (digest) => store.view().countBy("artifact", "blob", digest) > 0,
      // A manager that is behind does not know all artifacts.
      catchUp: () => control.getCluster(),
    });
  }
}
