// Content-defined chunking: splits a layer into pieces that stay the same when other parts of it
// change.
import { createHash, type Hash } from "node:crypto";
import { INDEX_PIECES_MAX, PIECE_BYTES_MAX, PIECE_BYTES_MIN } from "./limits.ts";

const TAR_BLOCK_BYTES = 512;
const KEY_BYTES = 10;
const POSITION_BYTES = 6;
const ENTRY_BYTES = KEY_BYTES + POSITION_BYTES;

/** A random number for each value of a byte, as in FastCDC. Computed on first use. */
let gearTable: Int32Array | undefined;

/** A piece ends where 13 bits of the rolling hash are 0. */
const CUT_SHIFT = 32 - 13;

/** Where each piece is in the bases of an upload, by its key. */
export type PieceIndex = ReadonlyMap<string, number>;

/**
 * Splits a tar archive into pieces, and yields them in batches. Each header is a separate piece, so
 * a new modification time does not change a file's pieces. Large files and non-archive data are
 * split at content-defined boundaries. Pieces share memory with the input chunks.
 */
export async function* splitIntoPieces(
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Buffer[]> {
  let rest: Buffer = Buffer.alloc(0);
  let leftInFile = 0;
  const cutUntil = (restBytes: number): Buffer[] => {
    const pieces = [];
    while (rest.length > restBytes) {
      const isHeader = leftInFile === 0;
      const end = isHeader
        ? TAR_BLOCK_BYTES
        : findChunkBoundary(rest, Math.min(leftInFile, PIECE_BYTES_MAX));
      const piece = rest.subarray(0, end);
      leftInFile = isHeader ? bytesAfter(piece) : leftInFile - piece.length;
      rest = rest.subarray(end);
      pieces.push(piece);
    }
    return pieces;
  };
  for await (const chunk of content) {
    // Copies only as much as the pieces that begin in the previous chunk can need.
    rest = Buffer.concat([rest, chunk.subarray(0, PIECE_BYTES_MAX)]);
    const pieces = cutUntil(PIECE_BYTES_MAX);
    if (chunk.length > PIECE_BYTES_MAX) {
      const start = PIECE_BYTES_MAX - rest.length;
      rest = Buffer.from(chunk.buffer, chunk.byteOffset + start, chunk.length - start);
    }
    yield [...pieces, ...cutUntil(PIECE_BYTES_MAX)];
  }
  yield cutUntil(0);
}

/** The bytes until the next header. Without a header, all the rest counts as one file. */
function bytesAfter(header: Buffer): number {
  const size = Number.parseInt(header.toString("latin1", 124, 136), 8);
  if (header.toString("latin1", 257, 262) !== "ustar" || !(size >= 0)) return Infinity;
  return Math.ceil(size / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
}

function findChunkBoundary(bytes: Buffer, bytesMax: number): number {
  const end = Math.min(bytes.length, bytesMax);
  const gear = (gearTable ??= Int32Array.from({ length: 256 }, (_, byte) =>
    hashOf(Buffer.from([byte]))
      .digest()
      .readInt32BE(),
  ));
  let hash = 0;
  for (let at = PIECE_BYTES_MIN; at < end; at++) {
    hash = ((hash << 1) + (gear[bytes[at] ?? 0] ?? 0)) | 0;
    if (hash >>> CUT_SHIFT === 0) return at + 1;
  }
  return end;
}

/**
 * Hashes a piece with SHA-1, which is up to three times as fast as SHA-256. A collision would only
 * fail the upload, because the manager verifies the blob's SHA-256. The prefix defeats the
 * published SHA-1 collisions.
 */
function hashOf(piece: Buffer): Hash {
  return createHash("sha1").update("piece").update(piece);
}

export function keyOf(piece: Buffer): string {
  return hashOf(piece).digest("binary").slice(0, KEY_BYTES);
}

/** An upper bound for the bytes of the pieces in an index. Each ends before the next one. */
export function coveredBytesOf(index: PieceIndex): number {
  const starts = Float64Array.from(index.values()).sort();
  return starts.reduce(
    (sum, start, at) => sum + Math.min((starts[at + 1] ?? Infinity) - start, PIECE_BYTES_MAX),
    0,
  );
}

/** A blob, and the position of its first byte among the bases. */
export interface IndexedBlob {
  readonly position: number;
  readonly content: AsyncIterable<Uint8Array>;
}

/** Lists the key and the position of each piece of these blobs. */
export async function* writeIndex(blobs: Iterable<IndexedBlob>): AsyncGenerator<Buffer> {
  let count = 0;
  for (const { position: start, content } of blobs) {
    let position = start;
    for await (const pieces of splitIntoPieces(content)) {
      count += pieces.length;
      if (count > INDEX_PIECES_MAX) return;
      const entries = Buffer.alloc(pieces.length * ENTRY_BYTES);
      for (const [at, piece] of pieces.entries()) {
        entries.write(keyOf(piece), at * ENTRY_BYTES, "latin1");
        entries.writeUIntBE(position, at * ENTRY_BYTES + KEY_BYTES, POSITION_BYTES);
        position += piece.length;
      }
      yield entries;
    }
  }
}

/** Adds the result of {@link writeIndex} to `index`. A part of it is useful too. */
export async function readIndex(
  content: AsyncIterable<Uint8Array>,
  index: Map<string, number>,
): Promise<void> {
  let rest = Buffer.alloc(0);
  for await (const chunk of content) {
    rest = Buffer.concat([rest, chunk]);
    for (; rest.length >= ENTRY_BYTES; rest = rest.subarray(ENTRY_BYTES)) {
      index.set(rest.toString("latin1", 0, KEY_BYTES), rest.readUIntBE(KEY_BYTES, POSITION_BYTES));
    }
    if (index.size >= INDEX_PIECES_MAX) return;
  }
}
