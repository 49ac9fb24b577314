// A frame has one block: its length in 3 bytes, a byte that says whether it is compressed with
// Brotli, and its bytes.
import { promisify } from "node:util";
import { brotliCompress, brotliDecompressSync, constants } from "node:zlib";
import { BLOCK_BYTES_MAX, OUTPUT_CHUNK_BYTES } from "./limits.ts";
import { CompressionTuner } from "./compression-tuner.ts";

/** The speed of a link from which compression takes longer than it saves: 320 Mbit/s. */
const FAST_LINK_BYTES_PER_MS = 40_000;

const HEAD_BYTES = 4;

export interface CompressionOptions {
  /** Brotli's qualities, the fastest first. `undefined` stands for no compression. */
  readonly qualities: readonly (number | undefined)[];
  /** Monotonic, in milliseconds. */
  readonly now: () => number;
  /** Runs each compression, which uses a thread of Node's pool. Default: immediately. */
  readonly run?: (work: () => Promise<Buffer>) => Promise<Buffer>;
}

/**
 * Yields one frame per block. It raises the compression level while the consumer is slow, and
 * lowers it otherwise.
 */
export async function* compressForLink(
  blocks: AsyncIterable<Uint8Array>,
  { qualities, now, run = (work) => work() }: CompressionOptions,
): AsyncGenerator<Buffer> {
  const choice = new CompressionTuner(qualities, now);
  for await (const block of blocks) {
    const { quality } = choice;
    const small = quality === undefined ? block : await run(() => compress(block, quality));
    const frame = small.length < block.length ? frameOf(small, true) : frameOf(block, false);
    const startMs = now();
    yield frame;
    choice.count(block.length, now() - startMs - frame.length / FAST_LINK_BYTES_PER_MS);
  }
}

function compress(block: Uint8Array, quality: number): Promise<Buffer> {
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: quality,
    [constants.BROTLI_PARAM_SIZE_HINT]: block.length,
  };
  return promisify(brotliCompress)(block, { params, chunkSize: OUTPUT_CHUNK_BYTES });
}

function frameOf(bytes: Uint8Array, isCompressed: boolean): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt8(Number(isCompressed), head.writeUIntBE(bytes.length, 0, 3));
  return Buffer.concat([head, bytes]);
}

/** Decodes one complete frame. @throws RangeError if it is corrupt or too large. */
function decodeBlock(frame: Buffer): Buffer {
  const bytes = frame.subarray(HEAD_BYTES);
  if (frame[HEAD_BYTES - 1] === 0) return bytes;
  try {
    const options = { maxOutputLength: BLOCK_BYTES_MAX, chunkSize: OUTPUT_CHUNK_BYTES };
    return brotliDecompressSync(bytes, options);
  } catch (cause) {
    throw new RangeError("a block is damaged or too large", { cause });
  }
}

/** Decodes a stream of frames into blocks. @throws RangeError */
export async function* decodeBlocks(content: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let parts: Uint8Array[] = [];
  let [have, need] = [0, HEAD_BYTES];
  for await (const chunk of content) {
    parts.push(chunk);
    have += chunk.length;
    if (have < need) continue;
    // A chunk that is one whole frame needs no copy.
    let rest = have === chunk.length ? asBuffer(chunk) : Buffer.concat(parts);
    for (;;) {
      need = HEAD_BYTES + (rest.length < HEAD_BYTES ? 0 : rest.readUIntBE(0, 3));
      if (need > HEAD_BYTES + BLOCK_BYTES_MAX) throw new RangeError("a block is too large");
      if (rest.length < need) break;
      yield decodeBlock(rest.subarray(0, need));
      rest = rest.subarray(need);
    }
    [parts, have] = [[rest], rest.length];
  }
  if (have > 0) throw new RangeError("a block is cut off");
}

function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
