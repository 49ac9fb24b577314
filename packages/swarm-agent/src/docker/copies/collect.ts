import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { isMainThread } from "node:worker_threads";
import { COPY_COLLECT_BYTES } from "./limits.ts";

let collect: ((options?: { type: "minor" }) => void) | undefined;
let bytesLeft = COPY_COLLECT_BYTES;

/**
 * Passes buffers on, and frees the used ones now and then. Left alone, V8 lets each thread pile up 64 MB of them, and the
 * process keeps that memory. Only a full collection frees those of zlib. It would stall the main thread, which has none.
 */
export async function* collected(parts: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const part of parts) {
    yield part;
    if ((bytesLeft -= part.length) > 0) continue;
    if (collect === undefined) setFlagsFromString("--expose-gc");
    collect ??= runInNewContext("gc") as NonNullable<typeof collect>;
    if (isMainThread) collect({ type: "minor" });
    else collect();
    // A full collection takes longer in a large heap.
    bytesLeft = COPY_COLLECT_BYTES + (isMainThread ? 0 : getHeapStatistics().used_heap_size);
  }
}
