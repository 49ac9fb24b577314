// A delta is a list of blocks, and a block is a list of steps. A step has a length of 4 bytes and a
// position of 6 bytes. It copies from that position of the bases. If the position is `LITERAL`, the
// step's bytes follow inline instead.
import { BLOCK_BYTES, OUTPUT_CHUNK_BYTES, PIECE_BYTES_MAX } from "./limits.ts";
import { keyOf, type PieceIndex, splitIntoPieces } from "./pieces.ts";

const STEP_BYTES = 10;
const LITERAL = 2 ** 48 - 1;

interface DeltaStep {
  readonly position: number;
  length: number;
  readonly parts: Uint8Array[];
}

/** Encodes `content` as a delta against the base blobs in `index`. */
export async function* encodeDelta(
  content: AsyncIterable<Uint8Array>,
  index: PieceIndex,
): AsyncGenerator<Buffer> {
  const steps: DeltaStep[] = [];
  let covered = 0;
  const split = index.size === 0 ? splitBySize : splitIntoPieces;
  for await (const pieces of split(content)) {
    for (const piece of pieces) {
      const position = index.size === 0 ? LITERAL : (index.get(keyOf(piece)) ?? LITERAL);
      let step = steps.at(-1);
      if (step === undefined || position !== nextPositionOf(step)) {
        steps.push((step = { position, length: 0, parts: [] }));
      }
      step.length += piece.length;
      if (position === LITERAL) step.parts.push(piece);
      covered += piece.length;
      if (covered < BLOCK_BYTES) continue;
      covered = 0;
      yield blockOf(steps.splice(0));
    }
  }
  if (steps.length > 0) yield blockOf(steps);
}

/** Splits content without reading it. Without bases, the boundaries do not matter. */
async function* splitBySize(content: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer[]> {
  for await (const { buffer, byteOffset, length } of content) {
    const pieces = [];
    for (let at = 0; at < length; at += PIECE_BYTES_MAX) {
      pieces.push(Buffer.from(buffer, byteOffset + at, Math.min(PIECE_BYTES_MAX, length - at)));
    }
    yield pieces;
  }
}

function nextPositionOf({ position, length }: DeltaStep): number {
  return position === LITERAL ? LITERAL : position + length;
}

function blockOf(steps: readonly DeltaStep[]): Buffer {
  return Buffer.concat(
    steps.flatMap(({ position, length, parts }) => {
      const head = Buffer.alloc(STEP_BYTES);
      head.writeUIntBE(position, head.writeUInt32BE(length), 6);
      return [head, ...parts];
    }),
  );
}

/**
 * Reconstructs the content from a delta. The caller must check it.
 * @param readBases - Resolves to at least one and at most `bytesMax` bytes. Its next call may
 *   overwrite them.
 * @throws RangeError if a block ends within a step.
 */
export async function* applyDelta(
  blocks: AsyncIterable<Buffer>,
  readBases: (position: number, bytesMax: number) => Promise<Uint8Array>,
): AsyncGenerator<Buffer> {
  // Buffer the output. Otherwise each small file would cause a separate disk write.
  let [output, filled] = [Buffer.allocUnsafe(OUTPUT_CHUNK_BYTES), 0];
  for await (const block of blocks) {
    for (let at = 0; at < block.length;) {
      if (at + STEP_BYTES > block.length) throw new RangeError("a step is cut off");
      const [length, position] = [block.readUInt32BE(at), block.readUIntBE(at + 4, 6)];
      at += STEP_BYTES;
      if (position === LITERAL && at + length > block.length) {
        throw new RangeError("a step is cut off");
      }
      if (position === LITERAL && length >= OUTPUT_CHUNK_BYTES) {
        if (filled > 0) yield Buffer.from(output.subarray(0, filled));
        filled = 0;
        yield block.subarray(at, (at += length));
        continue;
      }
      for (let done = 0; done < length;) {
        const wanted = Math.min(length - done, output.length - filled);
        const part =
          position === LITERAL
            ? block.subarray(at, (at += wanted))
            : await readBases(position + done, wanted);
        output.set(part, filled);
        done += part.length;
        filled += part.length;
        if (filled < output.length) continue;
        yield output;
        [output, filled] = [Buffer.allocUnsafe(OUTPUT_CHUNK_BYTES), 0];
      }
    }
  }
  yield output.subarray(0, filled);
}
