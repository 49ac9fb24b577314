import { RaftStoreError } from "../errors.ts";
import { isBytes, typeNameOf } from "./is-bytes.ts";

/**
 * Yields a snapshot's chunks. Errors of their source get a code of their own, to distinguish them
 * from disk errors. Ends as soon as the signal aborts, even if the source hangs.
 * @throws RaftStoreError `snapshot-source`, `closed`.
 */
export async function* readSource(
  chunks: AsyncIterable<Uint8Array>,
  closing: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const source = iteratorOf(chunks);
  let atEnd = false;
  try {
    for (;;) {
      const { done, value } = await readNextChunk(source, closing);
      atEnd = done === true;
      if (done === true) return;
      if (!isBytes(value)) throw notBytes(value);
      yield value;
    }
  } finally {
    // Not awaited, because the source may hang.
    if (!atEnd) void Promise.resolve(source.return?.()).catch(() => undefined);
  }
}

function iteratorOf(chunks: AsyncIterable<Uint8Array>): AsyncIterator<Uint8Array, unknown> {
  try {
    return chunks[Symbol.asyncIterator]();
  } catch (cause) {
    const message = `the snapshot's source, of the type ${typeNameOf(chunks)}, cannot be read. The snapshot was not stored. Pass an async iterable`;
    throw new RaftStoreError("snapshot-source", message, { cause });
  }
}

// Creates the error for a chunk that is not a Uint8Array. The types cannot prevent this, because a
// Node stream yields `any`.
function notBytes(chunk: unknown): RaftStoreError {
  const message = `the snapshot's source gave a chunk of the type ${typeNameOf(chunk)}. The snapshot was not stored. Yield only Uint8Arrays`;
  return new RaftStoreError("snapshot-source", message);
}

async function readNextChunk(
  source: AsyncIterator<Uint8Array, unknown>,
  closing: AbortSignal,
): Promise<IteratorResult<Uint8Array, unknown>> {
  let end = (): void => undefined;
  const closed = new Promise<undefined>((resolve) => (end = () => resolve(undefined)));
  if (closing.aborted) end();
  closing.addEventListener("abort", end, { once: true });
  try {
    const next = await Promise.race([closed, source.next()]);
    if (next !== undefined) return next;
  } catch (cause) {
    throw new RaftStoreError("snapshot-source", `the snapshot's source failed: ${String(cause)}`, {
      cause,
    });
  } finally {
    closing.removeEventListener("abort", end);
  }
  throw new RaftStoreError("closed", "the store was closed before the snapshot was complete");
}
