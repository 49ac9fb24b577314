import { createHash } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import type { DigestCache } from "../artifacts/digest-cache.ts";
import type { BlobReference } from "../artifacts/names.ts";
import { type ArtifactUpload, type Descriptor, LAYER_TYPE } from "../artifacts/upload.ts";
import { IncompleteImage } from "./complete-image.ts";

/**
 * Bytes of an exported layer after which the manager's chunk index is prefetched. An image's
 * reported size may count compressed layers, and so hide a large change.
 */
const LARGE_LAYER_BYTES = 4 * 1024 * 1024;

const GZIP = "1f8b";
const ZSTD = "28b52ffd";
const FILE_BUFFER_BYTES = 1024 * 1024;

/** What gets the layers of an image: the managers, or a search. */
type LayerReceiver = Pick<ArtifactUpload, "expect" | "missing" | "sendLayer">;

/** What takes a layer before its digest is known. */
type GzipReceiver = Pick<ArtifactUpload, "takesGzip" | "sendGzip">;

/** A layer was read, but not stored. The next export takes it in another way. */
export class LayerNotTaken extends Error {}

/**
 * Tracks and uploads the layers of one image. A layer's id is the digest of its uncompressed
 * content.
 */
export class ImageLayers {
  readonly ids: readonly string[];
  readonly #upload: LayerReceiver;
  readonly #cache: DigestCache;
  readonly #onStored: (id: string) => void;
  /** The digests of the blobs that the manager lacks. */
  #missing = new Set<string>();
  /** The layers that the manager stores and whose size is known, by id. */
  readonly #stored = new Map<string, BlobReference>();
  #gzipReceiver: GzipReceiver | undefined;

  constructor(
    ids: readonly string[],
    upload: LayerReceiver,
    cache: DigestCache,
    onStored: (id: string) => void,
  ) {
    this.#onStored = onStored;
    this.ids = ids;
    this.#upload = upload;
    this.#cache = cache;
  }

  /**
   * Finds the layers that an earlier run has measured, and that the manager still has. Call it
   * first.
   */
  async findStored(): Promise<void> {
    const known = this.ids.map((id) => [id, this.#cache.get(`layer ${id}`)] as const);
    this.#missing = await this.#upload.missing(known.map(([id, blob]) => blob?.digest ?? id));
    for (const [id, blob] of known) {
      if (blob !== undefined && !this.#missing.has(blob.digest)) this.record(id, blob);
    }
  }

  /**
   * Passes gzip streams on while they arrive. Call it only if the export has no other layers than
   * those of `ids`, because nothing checks a stream before it leaves.
   */
  streamTo(receiver: GzipReceiver): void {
    this.#gzipReceiver = receiver;
  }

  isStored(id: string): boolean {
    return this.#stored.has(id);
  }

  /** Whether the file with this name in `docker save` is known to be a stored layer. */
  isStoredAs(name: string): boolean {
    return this.isStored(this.#cache.get(`saved ${name}`)?.digest ?? "");
  }

  /** Whether a layer must be uploaded. */
  isLacking(): boolean {
    return this.#missing.size > 0;
  }

  isComplete(): boolean {
    return this.ids.every((id) => this.#stored.has(id));
  }

  storedBytes(): number {
    return [...this.#stored.values()].reduce((sum, { size }) => sum + size, 0);
  }

  /** The id of a plain layer of this size, if all other layers are known to have another size. */
  idBySize(size: number): string | undefined {
    const [id, ...others] = this.ids.filter((each) => {
      const blob = this.#stored.get(each);
      return blob?.digest !== each || blob.size === size;
    });
    return others.length === 0 ? id : undefined;
  }

  descriptors(): Descriptor[] {
    return this.ids.map((id) => {
      const blob = this.#stored.get(id);
      if (blob === undefined) throw new IncompleteImage();
      return { ...blob, mediaType: blob.digest === id ? LAYER_TYPE : `${LAYER_TYPE}+zstd` };
    });
  }

  /** Notes that the manager has a layer as this blob. */
  record(id: string, blob: BlobReference): void {
    this.#stored.set(id, blob);
    this.#cache.set(`layer ${id}`, blob);
    this.#onStored(id);
  }

  /** Uploads an uncompressed layer. Reads `content` only if the manager lacks it. */
  async takePlain(blob: BlobReference, content: () => AsyncIterable<Uint8Array>): Promise<void> {
    if (this.#missing.has(blob.digest)) await this.#upload.sendLayer(blob, content());
    this.#missing.delete(blob.digest);
    this.record(blob.digest, blob);
  }

  /**
   * Processes a blob that may be a layer, and may be compressed. A zstd blob is uploaded as it is,
   * and the caller must `record` it.
   * @param name - Its name in `docker save`, by which a later run recognises it.
   * @param size - The bytes of `content`, or 0 if they are not known.
   * @throws LayerNotTaken, at most in one export.
   */
  async takeUnknown(
    content: AsyncIterable<Buffer>,
    name: string | undefined,
    size: number,
  ): Promise<BlobReference & { isZstd: boolean }> {
    const { magic, whole } = await peek(content);
    const streamed = magic.startsWith(GZIP) ? await this.#stream(whole, size) : undefined;
    const blob = streamed ?? (await this.#takeThroughFile(whole, magic));
    if (name !== undefined && this.isStored(blob.digest)) this.#cache.set(`saved ${name}`, blob);
    return { ...blob, isZstd: magic === ZSTD };
  }

  /** Uploads a gzip stream while it arrives. Reads nothing if it may be a stored layer. */
  async #stream(gzip: Readable, size: number): Promise<BlobReference | undefined> {
    const receiver = this.#gzipReceiver;
    const isNew =
      this.isLacking() && this.ids.every((id) => this.isStored(id) || this.#missing.has(id));
    if (!isNew || (await receiver?.takesGzip(size)) !== true) return undefined;
    const blob = await receiver?.sendGzip(size, gzip);
    if (blob === undefined || !this.ids.includes(blob.digest)) {
      this.#gzipReceiver = undefined;
      throw new LayerNotTaken();
    }
    this.#missing.delete(blob.digest);
    this.record(blob.digest, blob);
    return blob;
  }

  /** Measures a blob first, and uploads it if it is a missing layer. */
  async #takeThroughFile(whole: Readable, magic: string): Promise<BlobReference> {
    const folder = await mkdtemp(join(tmpdir(), "waggle-layer-"));
    const file = join(folder, "layer");
    const read = (): Readable => createReadStream(file, { highWaterMark: FILE_BUFFER_BYTES });
    try {
      const unpack = magic.startsWith(GZIP) ? [createGunzip({ chunkSize: 256 * 1024 })] : [];
      const hash = createHash("sha256");
      const output = createWriteStream(file, { highWaterMark: FILE_BUFFER_BYTES });
      const hashing = new PassThrough().on("data", (chunk: Buffer) => {
        hash.update(chunk);
        if (output.bytesWritten > LARGE_LAYER_BYTES && this.isLacking()) {
          this.#upload.expect(output.bytesWritten);
        }
      });
      await pipeline([whole, ...unpack, hashing, output]);
      const blob = { digest: `sha256:${hash.digest("hex")}`, size: output.bytesWritten };
      if (this.ids.includes(blob.digest)) await this.takePlain(blob, read);
      else if (magic === ZSTD && (await this.#upload.missing([blob.digest])).size > 0) {
        await this.#upload.sendLayer(blob, read());
      }
      return blob;
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  }
}

/** The first four bytes of a stream in hexadecimal, and the stream with them. */
async function peek(content: AsyncIterable<Buffer>): Promise<{ magic: string; whole: Readable }> {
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
  return {
    magic: head.toString("hex", 0, 4),
    whole: Readable.from(whole(), { objectMode: false }),
  };
}
