import { join } from "node:path";
import type { ArtifactSource } from "@waggle/swarm-agent";
import type { ManagerPeer } from "@waggle/swarm-state";
import type { NodeContext } from "../base/context.ts";
import { messageOf } from "../base/errors.ts";
import { type Identity, workersAtLeast } from "../base/identity/identity.ts";
import { counter, type MetricFamily } from "../base/metrics-registry.ts";
import { SHARED_BLOB_FOLDER } from "../member-files.ts";
import type { GossipNetwork } from "../peer/gossip/gossip-network.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import type { TrackedBlob } from "../protocols/blob-sharing/calls.ts";
import { SHARED_BLOB_BYTES_MIN, SHARING_WORKERS_MIN } from "../protocols/blob-sharing/limits.ts";
import type { BlobSharing } from "../protocols/blob-sharing/sharing.ts";
import { type BlobDialer, createRemoteReplica } from "../protocols/blobs/client.ts";
import { DownloadQueue } from "../protocols/blobs/download-queue.ts";
import { fetchBlob, type FetchOptions } from "../protocols/blobs/fetch.ts";
import { LinkDelay } from "../protocols/blobs/link-delay.ts";
import type { BlobReplica } from "../protocols/blobs/messages.ts";
import { spareBytesOf } from "./space-conditions.ts";

/** The least time between two calls of a listener of `watchProgress`. */
const PROGRESS_INTERVAL_MS = 3_000;

export interface NodeArtifactsOptions {
  readonly identity: () => Identity;
  readonly network: NodeNetwork;
  readonly gossip: Pick<GossipNetwork, "addressOf" | "stateOf">;
  readonly managers: () => readonly ManagerPeer[];
  /** The blobs of this node, while it is a manager. */
  readonly ownBlobs: () => BlobReplica | undefined;
}

/**
 * Gets the images and bundles of a node's tasks. A manager reads its own disk. In a small swarm,
 * workers read from the managers; in a larger one, mostly from each other.
 */
export class NodeArtifacts implements ArtifactSource {
  readonly metrics: readonly MetricFamily[];
  readonly #context: NodeContext;
  readonly #options: NodeArtifactsOptions & BlobDialer;
  readonly #queue: DownloadQueue;
  readonly #folder: string;
  /** Resolves when the shared blobs of an earlier process are gone. */
  readonly #cleared: Promise<void>;
  readonly #failedManagers = new Set<string>();
  readonly #progressListeners = new Set<() => void>();
  #sharing: Promise<BlobSharing> | undefined;
  #sentBytes = 0;
  #progressAtMs = -Infinity;
  #isClosed = false;

  constructor(context: NodeContext, options: NodeArtifactsOptions) {
    const { clock } = context.platform;
    this.#context = context;
    this.#options = {
      ...options,
      linkDelay: new LinkDelay(clock),
      onReceived: () => this.#reportProgress(),
    };
    this.#queue = new DownloadQueue(clock);
    this.#folder = join(context.dataDirectory, SHARED_BLOB_FOLDER);
    this.#cleared = context.platform.disk.remove(this.#folder).catch((error: unknown) => {
      context.logger.warn("cannot delete the shared blobs", { error: messageOf(error) });
    });
    const help = "Bytes of images and bundles that this node has passed on to other workers";
    this.metrics = [counter("shared_blob_sent_bytes_total", help, () => this.#sentBytes)];
  }

  readonly openBlob: ArtifactSource["openBlob"] = (artifact, digest, signal, reading) => {
    const { size = 0, readerChecks = false } = reading ?? {};
    const start = () => this.#download({ artifact, digest, size }, readerChecks, signal);
    // A manager reads its own disk, which needs no slot.
    const isLocal = this.#options.ownBlobs() !== undefined;
    return Promise.resolve(isLocal ? start() : this.#queue.run(size, start, signal));
  };

  watchProgress(listener: () => void): () => void {
    this.#progressListeners.add(listener);
    return () => void this.#progressListeners.delete(listener);
  }

  /** Deletes the blobs that it keeps for other workers. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#cleared;
    await (await this.#sharing)?.close();
  }

  async *#download(
    { artifact, digest, size }: TrackedBlob,
    readerChecks: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void> {
    if (size >= SHARED_BLOB_BYTES_MIN && this.#sharesBlobs()) {
      const sharing = await (this.#sharing ??= this.#startSharing());
      yield* sharing.download({ artifact, digest, size }, signal);
      return;
    }
    const { clock } = this.#options.network;
    const replicas = this.#managerReplicas(this.#options);
    yield* fetchBlob({ artifact, digest }, { ...replicas, readerChecks, clock, signal });
  }

  #reportProgress(): void {
    const nowMs = this.#context.platform.clock.monotonic();
    if (nowMs - this.#progressAtMs < PROGRESS_INTERVAL_MS) return;
    this.#progressAtMs = nowMs;
    for (const listener of this.#progressListeners) listener();
  }

  #sharesBlobs(): boolean {
    const { identity, ownBlobs } = this.#options;
    if (this.#isClosed || ownBlobs() !== undefined) return false;
    return workersAtLeast(identity()) >= SHARING_WORKERS_MIN;
  }

  async #startSharing(): Promise<BlobSharing> {
    const { platform, logger, dataDirectory, diskWarningPercent = 0 } = this.#context;
    const { disk } = platform;
    const { startSharing } = await platform.load(import("../protocols/blob-sharing/sharing.ts"));
    await this.#cleared;
    return startSharing({
      ...this.#options,
      platform,
      logger,
      folder: this.#folder,
      spareBytes: async () => {
        const freeBytes = await disk.freeBytes(dataDirectory);
        const totalBytes = (await disk.totalBytes?.(dataDirectory)) ?? 0;
        return spareBytesOf({ freeBytes, totalBytes }, diskWarningPercent);
      },
      queue: this.#queue,
      managerReplicas: (dialer) => this.#managerReplicas(dialer),
      onSent: (bytes) => (this.#sentBytes += bytes),
    });
  }

  /** The node's own disk comes first, then the others at random. Those that failed come last. */
  #managerReplicas(dialer: BlobDialer): Pick<FetchOptions, "holders" | "onFailed"> {
    const { identity, managers, network, ownBlobs } = this.#options;
    const failed = this.#failedManagers;
    const others = managers().filter(({ nodeId }) => nodeId !== identity().nodeId);
    if (others.every(({ nodeId }) => failed.has(nodeId))) failed.clear();
    const remote = others
      .map((peer) => ({ peer, rank: network.random.next() + Number(failed.has(peer.nodeId)) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ peer }) => createRemoteReplica(dialer, peer));
    const own = ownBlobs();
    return {
      holders: own === undefined ? remote : [own, ...remote],
      onFailed: ({ nodeId }) => void failed.add(nodeId),
    };
  }
}
