import { createHash } from "node:crypto";
import { archiveOf } from "../artifacts/archive.ts";
import type { BlobReference } from "../artifacts/names.ts";
import type { Shipment } from "../artifacts/shipment.ts";
import { ArtifactUpload, LAYER_TYPE, measure } from "../artifacts/upload.ts";
import { type BundleEntry, contentOf, type FolderSource } from "./content.ts";

const BUNDLE_MEDIA_TYPE = "application/vnd.waggle.bundle.v1+json";

const DEPENDENCY = /(?:^|\/)node_modules(?:\/|$)/;

/** Some file systems keep times in steps of 2 s. A file that is younger may change again without a new time. */
const TIME_STEP_MS = 2_000;

/** A part of a bundle. */
interface BundleLayer {
  readonly entries: readonly BundleEntry[];
  /** Changes whenever one of the files does. Undefined if that is not certain. */
  readonly fingerprint: string | undefined;
}

/** Stores a folder as a bundle, and returns its digest. */
export async function shipFolder(shipment: Shipment, source: FolderSource): Promise<string> {
  const upload = new ArtifactUpload(shipment, source.name);
  const listedAtMs = Date.now();
  const { entries, notices } = await contentOf(source, shipment.leaveOut ?? []);
  for (const notice of notices) shipment.notify(source.name, notice);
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

/**
 * Divides a bundle into its dependencies, which rarely change, and the rest. Two copies of a folder give the same archives.
 * @param listedAtMs - When the listing of the folder began.
 */
function layersOf(entries: readonly BundleEntry[], listedAtMs: number): BundleLayer[] {
  const dependencies = entries.filter(({ header }) => DEPENDENCY.test(header.name));
  const rest = entries.filter(({ header }) => !DEPENDENCY.test(header.name));
  return (dependencies.length === 0 ? [rest] : [dependencies, rest]).map((part) => ({
    entries: part,
    fingerprint: fingerprintOf(part, listedAtMs - TIME_STEP_MS),
  }));
}

function fingerprintOf(entries: readonly BundleEntry[], settledMs: number): string | undefined {
  const hash = createHash("sha256");
  for (const { header, local } of entries) {
    const { ino, size, mtimeMs, ctimeMs = 0 } = local?.stats ?? {};
    if (ctimeMs > settledMs) return undefined;
    hash.update(
      JSON.stringify([header.name, header.mode, local?.path, ino, size, mtimeMs, ctimeMs]),
    );
  }
  return hash.digest("hex");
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
