import { createHash } from "node:crypto";
import { NodeError } from "../../base/errors.ts";
import { BACKUP_FRAME_BYTES_MAX } from "../limits.ts";

/*
 * A backup file is MAGIC, then frames, then an empty frame, then the SHA-256 of all bytes before
 * it. A frame is its length in four bytes, big-endian, and its content. The checksum needs no key,
 * so it tells a damaged file from a wrong key.
 */
const MAGIC = { 1: Buffer.from("waggle-backup 1\n"), 2: Buffer.from("waggle-backup 2\n") };
const LENGTH_BYTES = 4;
const CHECKSUM_BYTES = 32;

/** The content of a frame. It may be in pieces, which saves a copy. */
export type Frame = Uint8Array | readonly Uint8Array[];

/** Returns the bytes of a file with these frames. */
export async function* writeFrames(
  frames: AsyncIterable<Frame>,
  version: 1 | 2 = 1,
): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256").update(MAGIC[version]);
  const framed = (content: Frame): Buffer => {
    const bytes = Buffer.concat([Buffer.alloc(LENGTH_BYTES), content].flat());
    bytes.writeUInt32BE(bytes.length - LENGTH_BYTES);
    hash.update(bytes);
    return bytes;
  };
  yield MAGIC[version];
  for await (const frame of frames) yield framed(frame);
  yield framed(new Uint8Array());
  yield hash.digest();
}

/**
 * Returns the frames of a file. They can be trusted only when the iteration has ended.
 * @throws NodeError `invalid-argument` if the file is no backup, or is damaged.
 */
export async function* readFrames(file: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  const chunks = file[Symbol.asyncIterator]();
  const hash = createHash("sha256");
  let rest: Uint8Array = new Uint8Array();
  /** Returns fewer bytes only at the end of the file. */
  const take = async (count: number): Promise<Buffer> => {
    const pieces: Uint8Array[] = [];
    for (let missing = count; missing > 0;) {
      if (rest.length === 0) {
        const next = await chunks.next();
        if (next.done === true) break;
        rest = next.value;
      }
      const piece = rest.subarray(0, missing);
      pieces.push(piece);
      rest = rest.subarray(piece.length);
      missing -= piece.length;
    }
    return Buffer.concat(pieces);
  };
  const takeHashed = async (count: number): Promise<Buffer> => {
    const bytes = await take(count);
    if (bytes.length < count) throw damaged("it ends too early");
    hash.update(bytes);
    return bytes;
  };
  try {
    const magic = await take(MAGIC[1].length);
    if (!Object.values(MAGIC).some((known) => known.equals(magic))) {
      throw new NodeError(
        "invalid-argument",
        "this file is not a backup that this release can read. Nothing changed.",
      );
    }
    hash.update(magic);
    for (;;) {
      const length = (await takeHashed(LENGTH_BYTES)).readUInt32BE();
      if (length === 0) break;
      if (length > BACKUP_FRAME_BYTES_MAX) throw damaged("a part has an impossible length");
      yield await takeHashed(length);
    }
    if (!(await take(CHECKSUM_BYTES + 1)).equals(hash.digest())) {
      throw damaged("its checksum is wrong");
    }
  } finally {
    await chunks.return?.();
  }
}

export function damaged(reason: string, options?: { readonly cause: unknown }): NodeError {
  const message = `the backup is damaged: ${reason}. Nothing changed. Use another copy.`;
  return new NodeError("invalid-argument", message, options);
}
