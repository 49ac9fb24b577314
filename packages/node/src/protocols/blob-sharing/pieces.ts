// A blob is checked piece by piece, so that a worker can pass on its start while the rest arrives.
import { createHash } from "node:crypto";
import { NodeError } from "../../base/errors.ts";
import { BLOB_CHUNK_BYTES } from "../blobs/limits.ts";

/** Each worker delays a blob by one piece, so there are many. Very large blobs have more. */
const PIECES_PER_BLOB = 256;

/** A reader holds one piece in memory. */
const PIECE_BYTES_MAX = 4 * 1024 * 1024;

const DIGEST_BYTES = 32;

/** The pieces of a blob, as a manager has described them. */
export interface PieceList {
  /** The size of the blob. */
  readonly size: number;
  /** The SHA-256 digests of all pieces, concatenated. */
  readonly digests: Buffer;
}

/** A source has sent other bytes than those of the blob. */
export class DamagedPieceError extends NodeError {
  constructor(offset: number) {
    super("unavailable", `its copy is damaged after byte ${offset}`);
  }
}

/** Computes the piece list of a blob from its verified content. */
export async function listPieces(
  size: number,
  content: AsyncIterable<Uint8Array>,
): Promise<PieceList> {
  const digests: Buffer[] = [];
  for await (const piece of splitIntoPieces(content, size, 0)) digests.push(digestOf(piece));
  return { size, digests: Buffer.concat(digests) };
}

/**
 * Yields each piece after it has matched its digest.
 * @param offset - Where `content` starts in the blob: at the start of a piece.
 * @throws DamagedPieceError; NodeError `unavailable` if `content` ends early.
 */
export async function* checkPieces(
  content: AsyncIterable<Uint8Array>,
  { size, digests }: PieceList,
  offset: number,
): AsyncGenerator<Uint8Array, void> {
  let at = offset;
  for await (const piece of splitIntoPieces(content, size, offset)) {
    const start = (at / pieceBytesOf(size)) * DIGEST_BYTES;
    const expected = digests.subarray(start, start + DIGEST_BYTES);
    if (!digestOf(piece).equals(expected)) throw new DamagedPieceError(at);
    at += piece.length;
    yield piece;
  }
}

function pieceBytesOf(size: number): number {
  const chunks = Math.ceil(size / PIECES_PER_BLOB / BLOB_CHUNK_BYTES);
  return Math.min(chunks * BLOB_CHUNK_BYTES, PIECE_BYTES_MAX);
}

async function* splitIntoPieces(
  content: AsyncIterable<Uint8Array>,
  size: number,
  offset: number,
): AsyncGenerator<Uint8Array, void> {
  let left = size - offset;
  let parts: Uint8Array[] = [];
  let filled = 0;
  for await (let chunk of content) {
    while (chunk.length > 0) {
      const pieceBytes = Math.min(pieceBytesOf(size), left);
      const part = chunk.subarray(0, pieceBytes - filled);
      parts.push(part);
      filled += part.length;
      chunk = chunk.subarray(part.length);
      if (filled < pieceBytes) break;
      yield parts.length === 1 ? part : Buffer.concat(parts);
      left -= filled;
      if (left === 0) return;
      [parts, filled] = [[], 0];
    }
  }
  throw new NodeError("unavailable", "its copy ends too early");
}

function digestOf(piece: Uint8Array): Buffer {
  return createHash("sha256").update(piece).digest();
}
