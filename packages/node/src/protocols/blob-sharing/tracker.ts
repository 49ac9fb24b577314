import type { SwarmStore } from "@waggle/swarm-state";
import { createServer, type Handlers } from "@waggle/swarm-state/calls";
import { findArtifact, orTimeout, sleep } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import type { ConnectionHandler } from "../../peer/network/node-network.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { serveRpc } from "../../peer/rpc/server.ts";
import { assertNeeded, isNeeded } from "../blobs/access.ts";
import { limitPerWorker } from "../blobs/limit-per-worker.ts";
import { fetchBlob } from "../blobs/fetch.ts";
import type { BlobReplica } from "../blobs/messages.ts";
import { ticketFor, type TrackedBlob, TRACKER_CALLS, type WorkerSource } from "./calls.ts";
import { SHARED_BLOB_KEEP_MS } from "./limits.ts";
import { listPieces } from "./pieces.ts";
import { SourceTree, TreeNode } from "./source-tree.ts";

/** Time after which a call for the pieces is answered, even if they are not ready. */
const PIECES_WAIT_MS = 1_000;

/** Time in which this manager learns of a task that another one has already sent to a worker. */
const CATCH_UP_MS = 500;

/** Time without a call after which a reader counts as gone. */
const READER_SILENCE_MS = 15_000;

export interface TrackerOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly own: BlobReplica;
  readonly clock: Clock;
  /** Aborted when the manager stops. */
  readonly signal: AbortSignal;
}

/** What the tracker knows of one blob. */
interface Distribution {
  readonly tree: SourceTree;
  pieces?: Promise<string> | undefined;
  cancelExpiry?: () => void;
}

/**
 * Serves `blob-tracker/1`: tells workers where to get a blob. It keeps that in memory only. After a
 * restart, a few workers read from the managers again.
 */
export function createTracker(options: TrackerOptions): ConnectionHandler {
  const tracker = new Tracker(options);
  return limitPerWorker((connection, peer) => {
    if (peer === undefined) connection.destroy();
    else void tracker.serve(connection, peer);
  });
}

class Tracker {
  readonly #options: TrackerOptions;
  readonly #byDigest = new Map<string, Distribution>();

  constructor(options: TrackerOptions) {
    this.#options = options;
  }

  async serve(connection: Connection, peer: Peer): Promise<void> {
    const { clock, signal } = this.#options;
    const node = new TreeNode(peer.nodeId);
    const watchSilence = (): (() => void) =>
      clock.setTimer(READER_SILENCE_MS, () => connection.destroy(), { ref: false });
    let cancelTimer = watchSilence();
    let isOpen = true;
    let authorized: Promise<TrackedBlob> | undefined;
    let tree: SourceTree | undefined;
    /** Only the blob of the first call counts. */
    const admit = async (wanted: TrackedBlob): Promise<TrackedBlob> => {
      cancelTimer();
      cancelTimer = watchSilence();
      const blob = await (authorized ??= this.#authorize(peer, wanted));
      signal.throwIfAborted();
      if (!isOpen) throw new NodeError("unavailable", "the connection has ended");
      return blob;
    };
    const handlers: Handlers<typeof TRACKER_CALLS> = {
      pieces: async ({ blob }) => {
        const digests = await orTimeout(clock, PIECES_WAIT_MS, this.#piecesOf(await admit(blob)));
        return digests === "timeout" ? null : digests;
      },
      report: async ({ blob, ...progress }) => {
        ({ tree } = this.#distributionOf(await admit(blob)));
        tree.report(node, progress, clock.awake());
        return this.#describeSource(node);
      },
    };
    await serveRpc(connection, createServer(TRACKER_CALLS, handlers, NodeError));
    isOpen = false;
    cancelTimer();
    tree?.leave(node);
  }

  /** @throws NodeError `unavailable` unless a task of the worker needs the blob. */
  async #authorize(worker: Peer, blob: TrackedBlob): Promise<TrackedBlob> {
    const { store, clock } = this.#options;
    if (!isNeeded(store.view(), worker, blob)) await sleep(clock, CATCH_UP_MS);
    assertNeeded(store.view(), worker, blob);
    const { blobs = [] } = findArtifact(store.view(), blob.artifact) ?? {};
    if (blobs.some(({ digest, size }) => digest === blob.digest && size === blob.size)) return blob;
    throw new NodeError("unavailable", "the blob has another size");
  }

  /** Also restarts the time after which the blob is forgotten. */
  #distributionOf({ digest, size }: TrackedBlob): Distribution {
    const distribution = this.#byDigest.get(digest) ?? { tree: new SourceTree(size) };
    this.#byDigest.set(digest, distribution);
    distribution.cancelExpiry?.();
    const forget = (): void => void this.#byDigest.delete(digest);
    distribution.cancelExpiry = this.#options.clock.setTimer(SHARED_BLOB_KEEP_MS, forget, {
      ref: false,
    });
    return distribution;
  }

  /** Reads the blob once, and checks it against its digest on the way. */
  #piecesOf(blob: TrackedBlob): Promise<string> {
    const { own, clock, signal } = this.#options;
    const distribution = this.#distributionOf(blob);
    const content = (): AsyncIterable<Uint8Array> =>
      fetchBlob({ digest: blob.digest }, { holders: [own], clock, signal });
    return (distribution.pieces ??= listPieces(blob.size, content()).then(
      ({ digests }) => digests.toString("base64"),
      (error: unknown) => {
        distribution.pieces = undefined;
        throw error;
      },
    ));
  }

  #describeSource({ nodeId: readerId, source }: TreeNode): WorkerSource | null {
    if (typeof source !== "object") return null;
    const { nodeId, key = "" } = source;
    const address = this.#options.store.view().get("node", nodeId)?.description?.address;
    return address === undefined ? null : { nodeId, address, ticket: ticketFor(readerId, key) };
  }
}
