import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { checkPieces, listPieces } from "../../../src/protocols/blob-sharing/pieces.ts";
import { BLOB_CHUNK_BYTES } from "../../../src/protocols/blobs/limits.ts";

const PIECE = BLOB_CHUNK_BYTES;
const bytesOf = (outputLength: number) => createHash("shake128", { outputLength }).digest();

function inChunks(bytes: Buffer, chunkBytes: number): Readable {
  const length = Math.ceil(bytes.length / chunkBytes);
  return Readable.from(
    Array.from({ length }, (_, at) => bytes.subarray(at * chunkBytes, (at + 1) * chunkBytes)),
  );
}

test.each([PIECE, 3 * PIECE, 3 * PIECE + 1])(
  "a blob of %i bytes passes, however it is cut, also from a later piece on",
  async (size) => {
    const bytes = bytesOf(size);
    const list = await listPieces(size, inChunks(bytes, 100_000));
    for (const offset of size > 2 * PIECE ? [0, 2 * PIECE] : [0]) {
      const rest = bytes.subarray(offset);
      expect(rest.equals(await buffer(checkPieces(inChunks(rest, 7_001), list, offset)))).toBe(
        true,
      );
    }
  },
);

test.each([
  { fault: "is damaged after byte 262144", change: (bytes: Buffer) => bytes.fill(0, PIECE + 5) },
  { fault: "ends too early", change: (bytes: Buffer) => bytes.subarray(0, 2 * PIECE - 1) },
])("no byte of a piece passes if the copy $fault", async ({ fault, change }) => {
  const bytes = bytesOf(3 * PIECE);
  const list = await listPieces(bytes.length, inChunks(bytes, PIECE));
  let passed = 0;
  const read = async () => {
    for await (const piece of checkPieces(inChunks(change(bytes), 1_000), list, 0)) {
      passed += piece.length;
    }
  };
  await expect(read()).rejects.toThrow(fault);
  expect(passed).toBe(PIECE);
});

test("a large blob has pieces of several chunks", async () => {
  const chunks = Array<Buffer>(257).fill(bytesOf(PIECE));
  const list = await listPieces(257 * PIECE, Readable.from(chunks));
  const sizes = [];
  for await (const { length } of checkPieces(Readable.from(chunks.slice(254)), list, 254 * PIECE)) {
    sizes.push(length);
  }
  expect(sizes).toEqual([2 * PIECE, PIECE]);
});

test("bytes beyond the end are ignored", async () => {
  const bytes = bytesOf(PIECE + 10);
  const list = await listPieces(bytes.length, inChunks(bytes, PIECE));
  const longer = inChunks(Buffer.concat([bytes, bytes]), 50_000);
  expect(bytes.equals(await buffer(checkPieces(longer, list, 0)))).toBe(true);
});
