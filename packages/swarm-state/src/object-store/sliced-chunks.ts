import { isBytes } from "../helpers/values.ts";
import type { StoreClock } from "./options.ts";

/** Bytes of a snapshot that are decoded without a pause. */
const SLICE_BYTES = 65_536;

/** Splits the large chunks of a snapshot, and lets the event loop run between their slices. */
export async function* slicedChunks(
  chunks: AsyncIterable<Uint8Array>,
  clock: StoreClock,
): AsyncGenerator<Uint8Array> {
  for await (let rest of chunks) {
    for (; isBytes(rest) && rest.length > SLICE_BYTES; rest = rest.subarray(SLICE_BYTES)) {
      yield rest.subarray(0, SLICE_BYTES);
      await new Promise<void>((resolve) => clock.setTimer(0, resolve));
    }
    yield rest;
  }
}
