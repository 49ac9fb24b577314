import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { BlobReference } from "@waggle/swarm-state";
import { BUNDLE_BYTES_MAX, BUNDLE_MEDIA_TYPE, isDigest } from "@waggle/swarm-state/internal";
import { extract } from "tar-stream";
import { at, listAt, numberAt, textAt } from "../base/json.ts";
import { unsupported } from "../errors.ts";
import { BUNDLE_MANIFEST_BYTES_MAX } from "../limits.ts";
import type { SafeTreeWriter } from "./tree.ts";

/**
 * Reads the manifest of a bundle.
 * @throws ExecutorError `spec-unsupported` for another artifact.
 */
export async function readLayers(
  digest: string,
  content: AsyncIterable<Uint8Array>,
): Promise<readonly BlobReference[]> {
  const bytes = await buffer(verifyBlob({ digest, size: BUNDLE_MANIFEST_BYTES_MAX }, content));
  const manifest: unknown = JSON.parse(bytes.toString());
  const layers = listAt(manifest, "layers").map((layer) => ({
    digest: textAt(layer, "digest"),
    size: numberAt(layer, "size"),
  }));
  const isBundle = textAt(at(manifest, "config"), "mediaType") === BUNDLE_MEDIA_TYPE;
  if (!isBundle || !layers.every((layer) => isDigest(layer.digest) && layer.size >= 0)) {
    throw unsupported("it is an image or another artifact, not a bundle");
  }
  if (layers.reduce((sum, { size }) => sum + size, 0) > BUNDLE_BYTES_MAX) {
    throw unsupported(`it has more than ${BUNDLE_BYTES_MAX} bytes`);
  }
  return layers;
}

/** Adds a tar archive to `tree`. If this fails, the tree must not be used. */
export async function unpackLayer(
  layer: BlobReference,
  content: AsyncIterable<Uint8Array>,
  tree: SafeTreeWriter,
): Promise<void> {
  const parser = extract();
  const source = Readable.from(verifyBlob(layer, content), { objectMode: false });
  source.on("error", (error) => parser.destroy(error)).pipe(parser);
  try {
    for await (const entry of parser) {
      const { type, linkname } = entry.header;
      const name = entry.header.name.replace(/^\.\/|\/$/g, "") || ".";
      if (type === "file") {
        await tree.addFile(name, entry.header, entry as AsyncIterable<Uint8Array>);
        continue;
      }
      if (type === "directory") await tree.addFolder(name, entry.header);
      else if (type === "symlink") await tree.addLink(name, linkname);
      else throw unsupported(`${name} is no file, folder or symbolic link`);
      entry.resume();
    }
    await tree.flush();
  } finally {
    source.destroy();
  }
}

async function* verifyBlob(
  { digest, size }: BlobReference,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  let bytes = 0;
  for await (const chunk of content) {
    bytes += chunk.length;
    if (bytes > size) throw unsupported(`${digest} has more than ${size} bytes`);
    hash.update(chunk);
    yield chunk;
  }
  if (`sha256:${hash.digest("hex")}` !== digest) {
    throw new Error(`the content of ${digest} does not match its digest`);
  }
}
