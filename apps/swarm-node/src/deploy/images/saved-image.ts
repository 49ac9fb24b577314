import { createReadStream, createWriteStream } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { extract } from "tar-stream";
import { IMAGE_CONFIG_BYTES_MAX } from "../../limits.ts";
import { type ArtifactUpload, type Descriptor, LAYER_TYPE, measure } from "../artifact.ts";
import type { Shipment } from "../shipment.ts";

/** In all layouts of `docker save`, the names of these files follow from their content. */
const NAMED_BY_CONTENT = /^(?:blobs\/sha256\/[\da-f]{64}|[\da-f]{64}(?:\/layer)?\.tar)$/;

/**
 * Reads the archive of `docker save` once, and uploads the missing layers on the way. Its list of contents comes last, so layers
 * are recognised by their digests. Those that are compressed, or that are not named by their digest, pass through a file.
 */
export class SavedImage {
  readonly #shipment: Shipment;
  readonly #upload: ArtifactUpload;
  readonly #digests: readonly string[];
  readonly #missing: Set<string>;
  /** By their names in the archive. */
  readonly #layers = new Map<string, Descriptor>();
  readonly #documents = new Map<string, Buffer>();

  constructor(
    shipment: Shipment,
    upload: ArtifactUpload,
    digests: readonly string[],
    missing: Set<string>,
  ) {
    this.#shipment = shipment;
    this.#upload = upload;
    this.#digests = digests;
    this.#missing = missing;
  }

  async read(archive: AsyncIterable<Uint8Array>): Promise<void> {
    const parser = extract();
    const source = Readable.from(archive, { objectMode: false });
    source.on("error", (error) => parser.destroy(error)).pipe(parser);
    try {
      for await (const entry of parser) {
        const { name, size, type } = entry.header;
        const content = entry as AsyncIterable<Buffer>;
        if (type !== "file" || size === 0 || !(await this.#take(name, size, content)))
          entry.resume();
      }
    } finally {
      source.destroy();
    }
  }

  parts(): { readonly config: Buffer; readonly layers: readonly Descriptor[] } {
    const list = this.#documents.get("manifest.json")?.toString() ?? "[]";
    const [{ Config = "", Layers = [] } = {}] = JSON.parse(list) as {
      Config?: string;
      Layers?: string[];
    }[];
    const config = this.#documents.get(Config);
    const found = [...this.#layers.values()];
    const layers = this.#digests.flatMap(
      (digest, index) =>
        found.find((layer) => layer.digest === digest) ??
        this.#layers.get(Layers[index] ?? "") ??
        [],
    );
    if (config !== undefined && layers.length === this.#digests.length) return { config, layers };
    throw new Error("the Engine has exported only a part of the image. Pull or build it again");
  }

  /** Returns whether it has read `content`. */
  async #take(name: string, size: number, content: AsyncIterable<Buffer>): Promise<boolean> {
    const digest = name.replace("blobs/sha256/", "sha256:");
    if (this.#digests.includes(digest)) {
      this.#layers.set(name, { mediaType: LAYER_TYPE, digest, size });
      if (!this.#missing.delete(digest)) return false;
      await this.#upload.sendLayer({ digest, size }, content);
      return true;
    }
    const known = this.#shipment.cache.get(`layer ${name}`);
    if (
      known !== undefined &&
      this.#digests.includes(known.digest) &&
      !this.#missing.has(known.digest)
    ) {
      this.#layers.set(name, { mediaType: LAYER_TYPE, ...known });
      return false;
    }
    const { start, whole } = await peek(content);
    const isJson = /^[[{]/.test(start.toString("latin1")) && !name.endsWith(".tar");
    if (isJson && size <= IMAGE_CONFIG_BYTES_MAX) this.#documents.set(name, await buffer(whole));
    else if (NAMED_BY_CONTENT.test(name)) await this.#takeLayer(name, start.toString("hex"), whole);
    else await measure(whole);
    return true;
  }

  async #takeLayer(name: string, magic: string, content: Readable): Promise<void> {
    const folder = await mkdtemp(join(tmpdir(), "waggle-layer-"));
    const file = join(folder, "layer");
    try {
      const plain = magic.startsWith("1f8b") ? [createGunzip({ chunkSize: 256 * 1024 })] : [];
      await pipeline([content, ...plain, createWriteStream(file)]);
      const blob = await measure(createReadStream(file));
      // Node 20 cannot unpack zstd. The Engines that can save such a layer can also pull it.
      const isZstd = magic === "28b52ffd";
      this.#layers.set(name, { mediaType: isZstd ? `${LAYER_TYPE}+zstd` : LAYER_TYPE, ...blob });
      this.#shipment.cache.set(`layer ${name}`, blob);
      const missing = isZstd ? await this.#upload.missing([blob.digest]) : this.#missing;
      if (missing.delete(blob.digest)) await this.#upload.sendLayer(blob, createReadStream(file));
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  }
}

/** The first four bytes of a stream, and the stream with them. */
async function peek(content: AsyncIterable<Buffer>): Promise<{ start: Buffer; whole: Readable }> {
  const rest = content[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < 4) {
    const next = await rest.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* whole(): AsyncGenerator<Buffer> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { start: head.subarray(0, 4), whole: Readable.from(whole(), { objectMode: false }) };
}
