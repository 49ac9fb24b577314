import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { extract } from "tar-stream";
import type { BlobReference } from "../artifacts/names.ts";
import type { Shipment } from "../artifacts/shipment.ts";
import { ENGINE_WORK_TIMEOUT_MS } from "../limits.ts";
import type { Engine, EngineImage } from "./engines.ts";
import type { ImageLayers } from "./image-layers.ts";

/** Where the layouts of `docker save` have their layers. The name of each follows from its content. */
const MAY_BE_LAYER = /^(?:blobs\/sha256\/[\da-f]{64}|[\da-f]{64}(?:\/layer)?\.tar)$/;

/** Reads the archive of `docker save` until it has had all layers. Its list of contents comes last, so they are recognised by their digests. */
export async function saveLayers(
  { cache, signal }: Shipment,
  { api }: Engine,
  image: EngineImage,
  layers: ImageLayers,
): Promise<void> {
  const options = { signal, timeoutMs: ENGINE_WORK_TIMEOUT_MS };
  const archive = api.stream("GET", `/images/${image.Id}/get`, options);
  const source = Readable.from(archive, { objectMode: false });
  const parser = extract();
  source.on("error", (error) => parser.destroy(error)).pipe(parser);
  const withZstd = new Map<string, BlobReference>();
  const take = async (
    name: string,
    size: number,
    content: AsyncIterable<Buffer>,
  ): Promise<void> => {
    // The old layout has no digests in its names.
    const bySize = name.endsWith("/layer.tar") ? layers.idBySize(size) : undefined;
    const digest = bySize ?? name.replace("blobs/sha256/", "sha256:");
    if (layers.ids.includes(digest)) return layers.takePlain({ digest, size }, () => content);
    if (layers.isStored(cache.get(`saved ${name}`)?.digest ?? "")) return;
    const { isZstd, ...blob } = await layers.takeUnknown(content);
    if (isZstd) withZstd.set(name, blob);
    else if (layers.isStored(blob.digest)) cache.set(`saved ${name}`, blob);
  };
  let names: readonly string[] = [];
  try {
    for await (const entry of parser) {
      const { name, size, type } = entry.header;
      const content = entry as AsyncIterable<Buffer>;
      if (name === "manifest.json")
        names = ((await json(content)) as { Layers: string[] }[] | null)?.[0]?.Layers ?? [];
      else if (type === "file" && MAY_BE_LAYER.test(name)) await take(name, size, content);
      if (layers.isComplete()) return;
      entry.resume();
    }
  } finally {
    source.destroy();
  }
  for (const [index, id] of layers.ids.entries()) {
    const blob = withZstd.get(names[index] ?? "");
    if (blob !== undefined) layers.record(id, blob);
  }
}
