import { type BlobReference, BUNDLE_MEDIA_TYPE } from "@waggle/swarm-state";
import { ArtifactUpload, LAYER_TYPE, measure } from "../artifacts/upload.ts";
import { archiveOf } from "../artifacts/archive.ts";
import type { Shipment } from "../artifacts/shipment.ts";
import { contentOf, type FolderSource } from "./content.ts";
import { type BundleLayer, layersOf } from "./layers.ts";

/** Stores a folder as a bundle, and returns its digest. */
export async function shipFolder(shipment: Shipment, source: FolderSource): Promise<string> {
  const upload = new ArtifactUpload(shipment, source.name);
  const listedAtMs = Date.now();
  const { entries, notices } = await contentOf(source, shipment.leaveOut ?? []);
  for (const notice of notices) shipment.say(source.name, notice);
  const layers = [];
  for (const layer of layersOf(entries, listedAtMs)) {
    const blob = await blobOf(shipment, layer);
    const missing = await upload.missing([blob.digest]);
    if (missing.size > 0) await upload.sendLayer(blob, archiveOf(layer.entries));
    layers.push({ mediaType: LAYER_TYPE, ...blob });
  }
  const config = { mediaType: BUNDLE_MEDIA_TYPE, content: Buffer.from("{}") };
  return (await upload.finish(config, layers)).digest;
}

/** Reads the files only if one of them has changed since an earlier run. */
async function blobOf(
  { cache, signal }: Shipment,
  { entries, fingerprint }: BundleLayer,
): Promise<BlobReference> {
  if (fingerprint === undefined) return measure(archiveOf(entries), signal);
  const key = `folder ${fingerprint}`;
  const blob = cache.get(key) ?? (await measure(archiveOf(entries), signal));
  cache.set(key, blob);
  return blob;
}
