import { Readable } from "node:stream";
import { measureBlob } from "@waggle/client/internal";
import type { BlobReference } from "./names.ts";
import type { LayerPacker } from "./layer-packer.ts";
import { withProgress } from "./progress.ts";
import type { ShipContext } from "./ship-context.ts";

/**
 * The minimum size at which a layer is compressed and deduplicated. A link of 20 Mbit/s takes 26 ms
 * for these, which is less than one more request.
 */
const PACK_FROM_BYTES = 64 * 1024;

const MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json";

/** Layers are stored without compression, so that the same content always has the same digest. */
export const LAYER_TYPE = "application/vnd.oci.image.layer.v1.tar";

/** A blob in a manifest. */
export interface Descriptor extends BlobReference {
  readonly mediaType: string;
}

/** An image or a bundle. */
interface UploadSubject {
  readonly kind: "image" | "bundle";
  /** The name of its source. */
  readonly name: string;
  /** The digests of all its layers. */
  readonly layers: readonly string[];
  /**
   * The digests of the artifacts that it will replace. The upload sends only what differs from
   * them.
   */
  readonly running: readonly string[];
}

/**
 * Uploads one image or bundle to the managers' image store. A dry run treats every blob as already
 * stored.
 */
export class ArtifactUpload {
  readonly #shipment: ShipContext;
  readonly #subject: UploadSubject;
  #packer: Promise<LayerPacker | undefined> | undefined;

  constructor(shipment: ShipContext, subject: UploadSubject) {
    const isHeldBack = shipment.heldBack?.names.has(subject.name) === true;
    this.#shipment = isHeldBack ? { ...shipment, dryRun: true } : shipment;
    this.#subject = subject;
  }

  /**
   * Prefetches the manager's chunk index, if layers of this size will need it, while the caller
   * exports them.
   */
  expect(bytes: number): void {
    // `sendLayer` reports a failure.
    this.#packerFor(bytes)?.catch(() => undefined);
  }

  async missing(digests: readonly string[]): Promise<Set<string>> {
    const { client, dryRun, signal } = this.#shipment;
    return new Set(dryRun ? [] : await client.artifacts.missing(digests, { signal }));
  }

  async sendLayer(blob: BlobReference, content: AsyncIterable<Uint8Array>): Promise<void> {
    const { client, signal } = this.#shipment;
    const counted = this.#announce(blob.size, content);
    const packer = await this.#packerFor(blob.size);
    if (packer !== undefined) await packer.send(blob, counted);
    else await client.artifacts.upload({ ...blob, content: counted }, { signal });
  }

  /** Whether {@link sendGzip} is of use for a gzip stream of this size. */
  async takesGzip(size: number): Promise<boolean> {
    return (await this.#packerFor(size)) !== undefined;
  }

  /** See {@link LayerPacker.sendGzip}. */
  async sendGzip(
    size: number,
    gzip: AsyncIterable<Uint8Array>,
  ): Promise<BlobReference | undefined> {
    return (await this.#packerFor(size))?.sendGzip(size, this.#announce(size, gzip));
  }

  /** Makes the manifest, and stores the artifact. Call it when the manager has the layers. */
  async finish(
    config: { readonly mediaType: string; readonly content: Uint8Array },
    layers: readonly Descriptor[],
  ): Promise<BlobReference> {
    const { client, dryRun, locks, signal } = this.#shipment;
    const configBlob = await measureBlob([config.content], signal);
    const text = JSON.stringify({
      schemaVersion: 2,
      mediaType: MANIFEST_TYPE,
      config: { mediaType: config.mediaType, ...configBlob },
      layers: layers.map(({ mediaType, digest, size }) => ({ mediaType, digest, size })),
    });
    const manifest = await measureBlob([Buffer.from(text)]);
    if (dryRun) {
      this.#shipment.heldBack?.digests.add(manifest.digest);
      return manifest;
    }
    const send = (blob: BlobReference, bytes: Uint8Array): Promise<void> =>
      client.artifacts.upload({ ...blob, content: Readable.from([bytes]) }, { signal });
    await locks.hold([manifest.digest, configBlob.digest], async (release) => {
      if (await client.artifacts.has(manifest.digest, { signal })) return;
      // All bundles have the same configuration.
      const lacksConfig =
        this.#subject.kind === "image" || (await this.missing([configBlob.digest])).size > 0;
      // One after the other: a second connection over ssh takes longer than both.
      if (lacksConfig) await send(configBlob, config.content);
      release(configBlob.digest);
      await send(manifest, Buffer.from(text));
      await client.artifacts.create(manifest.digest, { signal });
      this.#shipment.cache.set(this.#lastKey(), manifest);
    });
    return manifest;
  }

  /** Reports the start of an upload, and its progress as the result is read. */
  #announce(bytes: number, content: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    const { emit } = this.#shipment;
    const layer = { source: this.#subject.name, bytes };
    emit({ type: "uploading", ...layer });
    return withProgress(content, (doneBytes) =>
      emit({ type: "upload-progress", ...layer, doneBytes }),
    );
  }

  #packerFor(bytes: number): Promise<LayerPacker | undefined> | undefined {
    const shipment = this.#shipment;
    if (shipment.dryRun || bytes < PACK_FROM_BYTES) return undefined;
    const { layers, running } = this.#subject;
    // After a first deployment that has failed, nothing runs. But the managers keep its upload for
    // a day.
    const last = shipment.cache.get(this.#lastKey());
    const bases = running.length > 0 || last === undefined ? running : [last.digest];
    return (this.#packer ??= import("./layer-packer.ts").then(({ openPacker }) =>
      openPacker(shipment, bases, layers),
    ));
  }

  #lastKey(): string {
    return `last ${this.#subject.kind} ${this.#subject.name}`;
  }
}
