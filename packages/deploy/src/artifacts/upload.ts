import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import type { BlobReference } from "./names.ts";
import type { Shipment } from "./shipment.ts";

const MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json";

/** Layers are stored without compression, so that the same content always has the same digest. */
export const LAYER_TYPE = "application/vnd.oci.image.layer.v1.tar";

/** A blob in a manifest. */
export interface Descriptor extends BlobReference {
  readonly mediaType: string;
}

/** Reads `content` to its end. */
export async function measure(
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  signal?: AbortSignal,
): Promise<BlobReference> {
  const hash = createHash("sha256");
  let size = 0;
  for await (const chunk of content) {
    signal?.throwIfAborted();
    hash.update(chunk);
    size += chunk.length;
  }
  return { digest: `sha256:${hash.digest("hex")}`, size };
}

/** Brings one image or bundle to the managers' store. In a dry run, the store seems to have everything. */
export class ArtifactUpload {
  readonly #shipment: Shipment;
  readonly #name: string;

  constructor(shipment: Shipment, name: string) {
    this.#shipment = shipment;
    this.#name = name;
  }

  async missing(digests: readonly string[]): Promise<Set<string>> {
    const { client, dryRun, signal } = this.#shipment;
    return new Set(dryRun ? [] : await client.artifacts.missing(digests, { signal }));
  }

  async sendLayer(blob: BlobReference, content: AsyncIterable<Uint8Array>): Promise<void> {
    const { client, signal, emit } = this.#shipment;
    emit({ type: "uploading", source: this.#name, bytes: blob.size });
    await client.artifacts.upload({ ...blob, content }, { signal });
  }

  /** Makes the manifest, and stores the artifact. Call it when the manager has the layers. */
  async finish(
    config: { readonly mediaType: string; readonly content: Uint8Array },
    layers: readonly Descriptor[],
  ): Promise<BlobReference> {
    const { client, dryRun, signal } = this.#shipment;
    const text = JSON.stringify({
      schemaVersion: 2,
      mediaType: MANIFEST_TYPE,
      config: { mediaType: config.mediaType, ...(await measure([config.content])) },
      layers: layers.map(({ mediaType, digest, size }) => ({ mediaType, digest, size })),
    });
    const manifest = await measure([Buffer.from(text)]);
    if (dryRun || (await client.artifacts.has(manifest.digest, { signal }))) return manifest;
    const send = async (bytes: Uint8Array): Promise<void> => {
      const blob = { ...(await measure([bytes])), content: Readable.from([bytes]) };
      await client.artifacts.upload(blob, { signal });
    };
    // One after the other: a second connection over ssh takes longer than both.
    await send(config.content);
    await send(Buffer.from(text));
    await client.artifacts.create(manifest.digest, { signal });
    return manifest;
  }
}
