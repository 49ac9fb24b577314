import { Readable } from "node:stream";
import { compressForLink, encodeDelta, readIndex } from "@waggle/client/internal/packing";

/**
 * A packed upload for the bases that have these pieces. It is not compressed, since that would take
 * real time.
 */
export async function* pack(
  bytes: Uint8Array,
  pieces: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const index = new Map<string, number>();
  await readIndex(pieces, index);
  const blocks = encodeDelta(Readable.from([bytes]), index);
  yield* compressForLink(blocks, { qualities: [undefined], now: () => 0 });
}
