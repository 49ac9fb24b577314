import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { isMainThread } from "node:worker_threads";

/**
 * Bytes streamed between forced garbage collections. Each byte passes through several buffers, and
 * a small heap has only 8 MB to spare.
 */
const GC_INTERVAL_BYTES = 1024 * 1024;
/**
 * Bytes between forced garbage collections in a thread that copies a volume. The size of its heap
 * is added, because a full collection takes longer in a large one.
 */
const THREAD_GC_INTERVAL_BYTES = 4 * 1024 * 1024;
/**
 * Buffers that are in flight during two minor collections move to the old generation, where V8
 * lets 64 MB and more of them pile up. A full collection frees them at this much.
 */
const OLD_BUFFER_BYTES_MAX = 16 * 1024 * 1024;
/** In a larger heap, a forced full collection would stall the main thread for too long. */
const FULL_GC_HEAP_BYTES_MAX = 48 * 1024 * 1024;

let collect: ((options?: { type: "minor" }) => void) | undefined;
let bytesLeft = GC_INTERVAL_BYTES;
/** The least memory in buffers since the last forced full collection. */
let bufferBytesMin = Infinity;

/**
 * Passes buffers through, and periodically forces a garbage collection. Otherwise V8 lets each
 * thread pile up 64 MB of them, and the process keeps that memory. In a tight heap, Node 24 starts
 * a full collection for every few megabytes instead.
 *
 * All streams of a thread share one count. Wrap a stream once for each socket or pipe that it
 * arrives through, because each of them adds several copies.
 *
 * Only a full collection frees the buffers of zlib's streams. It would stall the main thread, so
 * copies use those in other threads.
 */
export async function* withPeriodicGc(
  parts: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  for await (const part of parts) {
    yield part;
    countForGc(part);
  }
}

/** Like {@link withPeriodicGc}, for one buffer of a stream with events. */
export function countForGc(part: Uint8Array): void {
  if ((bytesLeft -= part.length) > 0) return;
  bytesLeft = Infinity;
  // A socket delivers several megabytes at once. Collections in the middle of them would move the
  // rest to the old generation.
  if (isMainThread) setImmediate(collectBuffers);
  else collectBuffers();
}

function collectBuffers(): void {
  if (collect === undefined) setFlagsFromString("--expose-gc");
  collect ??= runInNewContext("gc") as NonNullable<typeof collect>;
  if (isMainThread) collect({ type: "minor" });
  if (!isMainThread || haveBuffersPiledUp()) {
    collect();
    bufferBytesMin = getHeapStatistics().external_memory;
  }
  bytesLeft = isMainThread
    ? GC_INTERVAL_BYTES
    : THREAD_GC_INTERVAL_BYTES + getHeapStatistics().used_heap_size;
}

function haveBuffersPiledUp(): boolean {
  const { external_memory: bufferBytes, used_heap_size: heapBytes } = getHeapStatistics();
  bufferBytesMin = Math.min(bufferBytesMin, bufferBytes);
  return bufferBytes - bufferBytesMin > OLD_BUFFER_BYTES_MAX && heapBytes < FULL_GC_HEAP_BYTES_MAX;
}
