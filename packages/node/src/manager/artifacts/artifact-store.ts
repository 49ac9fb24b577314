import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { ArtifactsPort, UploadBases } from "@waggle/engine-api";
import type { ControlApi } from "@waggle/swarm-manager";
import type { BlobReference, SwarmStore } from "@waggle/swarm-state";
import { findArtifact, hostnameOf } from "@waggle/swarm-state/internal";
import type { NodeContext } from "../../base/context.ts";
import { messageOf, NodeError } from "../../base/errors.ts";
import { byLabel, counter, type MetricFamily, gauge } from "../../base/metrics-registry.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { createTracker } from "../../protocols/blob-sharing/tracker.ts";
import {
  type BlobDialer,
  type RemoteBlobReplica,
  createRemoteReplica,
} from "../../protocols/blobs/client.ts";
import { fetchBlob } from "../../protocols/blobs/fetch.ts";
import { LinkDelay } from "../../protocols/blobs/link-delay.ts";
import type { StoredDelta } from "../../protocols/blobs/messages.ts";
import { createBlobServer } from "../../protocols/blobs/server.ts";
import { DeltaBases } from "./delta-bases.ts";
import { BlobFiles } from "./blob-files.ts";
import { ArtifactReplicator } from "./replicator.ts";
import { EARLY_COPY_BYTES_MIN, INLINE_BYTES_MAX } from "./limits.ts";
import { listUploadedBlobs } from "./manifest.ts";
import { LocalBlobs } from "./local-blobs.ts";

/** Time in which a majority of the managers must copy an upload. */
const STORE_COPY_TIMEOUT_MS = 3_600_000;

/** A blob in a request for copies. */
interface OfferedBlob extends BlobReference {
  /** In Base64. */
  readonly content?: string | undefined;
}

export interface ArtifactStoreOptions extends Pick<
  NodeContext,
  "dataDirectory" | "platform" | "logger" | "conditions"
> {
  readonly nodeId: string;
  readonly network: NodeNetwork;
  readonly gossip: BlobDialer["gossip"];
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly control: ControlApi;
}

/**
 * A manager's images and bundles. It takes uploads, keeps a copy of every artifact, and serves
 * `blobs/1` and `blob-tracker/1`.
 */
export class ArtifactStore implements ArtifactsPort {
  readonly own: LocalBlobs;
  readonly #options: ArtifactStoreOptions & BlobDialer;
  readonly #files: BlobFiles;
  readonly #replicator: ArtifactReplicator;
  readonly #stopped = new AbortController();

  constructor(options: ArtifactStoreOptions) {
    const { nodeId, store, network, platform, logger } = options;
    const { clock } = platform;
    const { signal } = this.#stopped;
    const files = new BlobFiles(platform.disk, options.dataDirectory);
    const onLost = (digest: string): void =>
      this.#replicator.check(store.view().listBy("artifact", "blob", digest));
    const own = new LocalBlobs({ nodeId, files, clock, logger, signal, onLost });
    const others = (): RemoteBlobReplica[] => this.#others();
    this.#options = { ...options, linkDelay: new LinkDelay(clock) };
    this.#files = files;
    this.own = own;
    this.#replicator = new ArtifactReplicator({ ...options, files, own, others, clock, signal });
    const copy = this.#copy.bind(this);
    network.serve(PROTOCOLS.blobs.name, createBlobServer({ store, own, copy, platform, logger }));
    network.serve(PROTOCOLS.blobTracker.name, createTracker({ store, own, clock, signal }));
  }

  async missing(digests: readonly string[]): Promise<string[]> {
    const missing = [];
    for (const digest of digests) {
      if ((await this.#files.sizeOf(digest)) === undefined) missing.push(digest);
      else this.own.want(digest);
    }
    return missing;
  }

  async upload(
    blob: BlobReference,
    content: AsyncIterable<Uint8Array>,
    bases?: UploadBases,
  ): Promise<void> {
    await this.#checkSpaceAfter(this.#files.write(blob, content));
    await this.#keepAndSpread(blob, bases);
  }

  async uploadLayer(
    packed: AsyncIterable<Uint8Array>,
    digests: readonly string[],
  ): Promise<BlobReference> {
    const bases = this.basesOf(digests);
    const blob = await this.#checkSpaceAfter(this.#files.writeUnknown(bases.unpackLayer(packed)));
    await this.#keepAndSpread(blob, bases);
    return blob;
  }

  basesOf(digests: readonly string[]): DeltaBases {
    return new DeltaBases(this.#files, this.#options.store.view(), digests);
  }

  async create(digest: string): Promise<void> {
    const blobs = await listUploadedBlobs(this.#files, digest);
    for (const blob of blobs) this.own.want(blob.digest);
    const holders = await this.#copyToMajority(await this.#inlineSmallest(blobs));
    await this.#options.control.createArtifact({ blobs, holders });
  }

  async has(digest: string): Promise<boolean> {
    const { control, store } = this.#options;
    if (!(await control.keepArtifact({ digest }))) return false;
    const artifact = findArtifact(store.view(), digest);
    if (artifact?.holders.includes(this.own.nodeId) !== true) return true;
    // The state may not know yet that files are gone, such as right after a restore.
    const isComplete = (await this.missing(artifact.blobs.map((blob) => blob.digest))).length === 0;
    if (!isComplete) this.#replicator.check([artifact]);
    return isComplete;
  }

  /** The checked bytes of a blob, from this manager or another one. */
  read(digest: string): AsyncIterable<Uint8Array> {
    const { clock } = this.#options.platform;
    const holders = [this.own, ...this.#others()];
    return fetchBlob({ digest }, { holders, clock, signal: this.#stopped.signal });
  }

  get metrics(): readonly MetricFamily[] {
    const copies = (): [string, number][] => {
      const all = [...this.#options.store.view().list("artifact")];
      const held = all.filter(({ holders }) => holders.includes(this.own.nodeId)).length;
      return [
        ["present", held],
        ["missing", all.length - held],
      ];
    };
    return [
      gauge("artifacts", "Images and bundles, by whether this manager has a copy", () =>
        byLabel("copy", copies()),
      ),
      gauge("artifact_room_bytes", "Disk space that further images and bundles may take", () => {
        const { availableBytes } = this.#replicator;
        return availableBytes && Math.max(0, availableBytes);
      }),
      counter(
        "artifact_refusals_total",
        "Uploads and copies that were refused for lack of disk space",
        () => this.#files.room.refusals,
      ),
    ];
  }

  async stop(): Promise<void> {
    this.#options.network.stopServing(PROTOCOLS.blobs.name);
    this.#options.network.stopServing(PROTOCOLS.blobTracker.name);
    this.#stopped.abort(new NodeError("unavailable", "this manager has stopped"));
    await this.#replicator.stop();
  }

  #others(): RemoteBlobReplica[] {
    const { store, nodeId } = this.#options;
    return [...store.view().listBy("node", "role", "member")].flatMap(({ id, manager }) =>
      id === nodeId || manager === undefined
        ? []
        : createRemoteReplica(this.#options, { nodeId: id, address: manager.address }),
    );
  }

  /**
   * The other managers copy an uploaded blob while the client sends the next. `create` reports
   * failures.
   */
  async #keepAndSpread(blob: BlobReference, bases: UploadBases | undefined): Promise<void> {
    this.own.want(blob.digest);
    if (blob.size < EARLY_COPY_BYTES_MIN) return;
    const delta = bases instanceof DeltaBases ? await this.#storeDelta(blob, bases) : undefined;
    for (const other of this.#others()) {
      other.copy([blob], this.own.nodeId, this.#stopped.signal, delta).catch(() => undefined);
    }
  }

  /**
   * Stores a small delta upload as a blob of its own, from which the other managers rebuild the
   * full blob. No artifact references it, so it is deleted after a day.
   */
  async #storeDelta(
    { size }: BlobReference,
    { artifacts, delta }: DeltaBases,
  ): Promise<StoredDelta | undefined> {
    if (delta === undefined || delta.length > size / 2 || this.#others().length === 0) {
      return undefined;
    }
    const digest = `sha256:${createHash("sha256").update(delta).digest("hex")}`;
    this.own.want(digest);
    return this.#files.writeChecked({ digest, size: delta.length }, Readable.from([delta])).then(
      () => ({ digest, bases: artifacts }),
      // The others then copy the whole blob.
      () => undefined,
    );
  }

  /** Adds their content to the smallest blobs. A small change then needs no other transfer. */
  async #inlineSmallest(blobs: readonly BlobReference[]): Promise<OfferedBlob[]> {
    const offered = [];
    let bytes = 0;
    for (const blob of blobs.toSorted((a, b) => a.size - b.size)) {
      bytes += blob.size;
      if (bytes > INLINE_BYTES_MAX) offered.push(blob);
      else {
        const content = await buffer((await this.#files.read(blob.digest)).chunks);
        offered.push({ ...blob, content: content.toString("base64") });
      }
    }
    return offered;
  }

  #copy(blobs: readonly OfferedBlob[], from: string, delta?: StoredDelta): Promise<void> {
    const holders = this.#others().filter(({ nodeId }) => nodeId === from);
    const source = { holders, clock: this.#options.platform.clock, signal: this.#stopped.signal };
    const rebuild = ({ digest }: BlobReference): AsyncIterable<Uint8Array> | undefined => {
      const content = blobs.find((blob) => blob.digest === digest)?.content;
      if (content !== undefined) return Readable.from([Buffer.from(content, "base64")]);
      return delta && this.basesOf(delta.bases).unpack(fetchBlob({ digest: delta.digest }, source));
    };
    return this.#checkSpaceAfter(this.own.fetch(blobs, holders, rebuild));
  }

  /** Rechecks the disk space after a write, whether or not it succeeded. */
  #checkSpaceAfter<T>(write: Promise<T>): Promise<T> {
    return write.finally(() => this.#replicator.check([]));
  }

  /**
   * Resolves to the managers that have the blobs, as soon as they are a majority. The others
   * continue copying.
   */
  #copyToMajority(blobs: readonly OfferedBlob[]): Promise<string[]> {
    const { nodeId, store, platform } = this.#options;
    const others = this.#others();
    const needed = Math.floor((others.length + 1) / 2) + 1;
    const holders = [nodeId];
    const reasons: string[] = [];
    const { promise, resolve, reject } = Promise.withResolvers<string[]>();
    const fail = (why: string): void => {
      const message = `${needed} managers must have a copy, and only ${holders.length} did (${why}). Nothing changed.`;
      reject(new NodeError("unavailable", `${message} Repair the others, and try again.`));
    };
    const decide = (): void => {
      if (holders.length >= needed) resolve([...holders]);
      else if (others.length + 1 - reasons.length < needed) fail(reasons.join("; "));
    };
    for (const other of others) {
      const node = store.view().get("node", other.nodeId);
      void other
        .copy(blobs, nodeId, this.#stopped.signal)
        .then(
          () => holders.push(other.nodeId),
          (error: unknown) => reasons.push(`${node && hostnameOf(node)}: ${messageOf(error)}`),
        )
        .then(decide);
    }
    decide();
    return promise.finally(
      platform.clock.setTimer(STORE_COPY_TIMEOUT_MS, () => fail("the others are too slow")),
    );
  }
}
