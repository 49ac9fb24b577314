// The upload of a layer that an Engine exports with gzip. Its blocks are any start of the gzip
// stream, an empty block, and a delta for the content that follows what this start unpacks to.
import { pipeline, Readable } from "node:stream";
import { constants, createGunzip } from "node:zlib";
import { compressForLink } from "./compression.ts";
import { BLOCK_BYTES, LINK_TRIAL_BYTES, LINK_TRIAL_MS, OUTPUT_CHUNK_BYTES } from "./limits.ts";

type Bytes = AsyncIterable<Uint8Array>;

export interface GzipLayerOptions {
  /** Whether to begin with the gzip stream. If not, the delta has all content. */
  readonly forwards: boolean;
  /** Called if the link is so slow that the rest is worth compressing again. */
  readonly onSlowLink: () => void;
  /** Makes the frames of a delta. */
  readonly pack: (content: Bytes) => Bytes;
  /** Monotonic, in milliseconds. */
  readonly now: () => number;
}

/** Yields the frames of a layer while its gzip stream arrives. */
export async function* packGzipLayer(
  gzip: Bytes,
  { forwards, onSlowLink, pack, now }: GzipLayerOptions,
): AsyncGenerator<Uint8Array> {
  const blocks = inBlocks(gzip);
  /** The blocks of the trial. Unpacking the rest needs them. */
  const sent: Uint8Array[] = [];
  let isComplete = false as boolean;
  async function* whileFast(): AsyncGenerator<Uint8Array> {
    let [bytes, waitedMs] = [0, 0];
    for await (const block of keptOpen(blocks)) {
      const startMs = now();
      yield block;
      waitedMs += now() - startMs;
      if ((bytes += block.length) >= LINK_TRIAL_BYTES) continue;
      sent.push(block);
      if (waitedMs <= LINK_TRIAL_MS) continue;
      onSlowLink();
      return;
    }
    isComplete = true;
  }
  async function* start(): AsyncGenerator<Uint8Array> {
    if (forwards) yield* whileFast();
    yield new Uint8Array();
  }
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield* sent;
    yield* blocks;
  }
  try {
    yield* compressForLink(start(), { qualities: [undefined], now });
    if (isComplete) return;
    let skipped = 0;
    for await (const { length } of gunzipStart(sent)) skipped += length;
    yield* pack(withoutStart(gunzipStart(whole()), skipped));
  } finally {
    await blocks.return();
  }
}

/**
 * The content of such an upload. It may be cut off, so the sender must check its digest.
 * @param unpackDelta - Reconstructs the content from the blocks of the delta.
 * @throws RangeError if the gzip stream is damaged.
 */
export async function* unpackGzipLayer(
  blocks: AsyncGenerator<Buffer, unknown>,
  unpackDelta: (blocks: AsyncIterable<Buffer>) => Bytes,
): AsyncGenerator<Uint8Array> {
  let hasEnded = false as boolean;
  async function* gzip(): AsyncGenerator<Buffer> {
    for await (const block of keptOpen(blocks)) {
      if ((hasEnded = block.length === 0)) return;
      yield block;
    }
  }
  try {
    yield* gunzipStart(gzip());
    if (!hasEnded) throw new RangeError("the gzip stream has no end mark");
    yield* unpackDelta(blocks);
  } finally {
    await blocks.return(undefined);
  }
}

/** Unpacks all that the start of a gzip stream determines. @throws RangeError if it is damaged. */
async function* gunzipStart(gzip: Bytes | Iterable<Uint8Array>): AsyncGenerator<Buffer> {
  const options = { chunkSize: OUTPUT_CHUNK_BYTES, finishFlush: constants.Z_SYNC_FLUSH };
  const source = Readable.from(gzip, { objectMode: false });
  try {
    // The iteration reports the errors of both streams.
    yield* pipeline(source, createGunzip(options), () => undefined);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code?.startsWith("Z_") !== true) throw cause;
    throw new RangeError("the gzip stream is damaged", { cause });
  }
}

/** Splits large chunks, and leaves out empty ones. */
async function* inBlocks(content: Bytes): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of content) {
    for (let at = 0; at < chunk.length; at += BLOCK_BYTES) {
      yield chunk.subarray(at, at + BLOCK_BYTES);
    }
  }
}

async function* withoutStart(content: Bytes, bytes: number): AsyncGenerator<Uint8Array> {
  for await (const chunk of content) {
    if (chunk.length > bytes) yield chunk.subarray(bytes);
    bytes = Math.max(0, bytes - chunk.length);
  }
}

/** An iterable whose loops leave `iterator` open. */
function keptOpen<T>(iterator: AsyncIterator<T, unknown>): AsyncIterable<T> {
  return { [Symbol.asyncIterator]: () => ({ next: () => iterator.next() }) };
}
