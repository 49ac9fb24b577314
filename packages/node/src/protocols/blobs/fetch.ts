import { createHash } from "node:crypto";
import { sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { messageOf, NodeError } from "../../base/errors.ts";
import { BLOB_ROUNDS_MAX } from "./limits.ts";
import type { BlobReplica, WantedBlob } from "./messages.ts";

/** The pause between two rounds over all managers. */
const BLOB_ROUND_PAUSE_MS = 500;

export interface FetchOptions {
  /** The replicas to try, in order. */
  readonly holders: readonly BlobReplica[];
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Skips the check of the digest, because the reader does it. */
  readonly readerChecks?: boolean;
  /** The first byte. It must be 0 unless `readerChecks` is set. */
  readonly offset?: number;
  readonly onFailed?: (holder: BlobReplica) => void;
}

/**
 * The bytes of a blob. If a manager fails or hangs, the next one continues at the same byte. The
 * last chunk comes only if all bytes match the digest, unless `readerChecks` is set.
 * @throws NodeError `unavailable`; the reason of `signal`.
 */
export async function* fetchBlob(
  blob: WantedBlob,
  { holders, clock, signal, onFailed, readerChecks = false, offset: start = 0 }: FetchOptions,
): AsyncGenerator<Uint8Array, void> {
  const hash = readerChecks ? undefined : createHash("sha256");
  const senders = new Set<BlobReplica>();
  const reasons = new Map<string, string>();
  let offset = start;
  /** Returns the last chunk. */
  async function* continueWith(holder: BlobReplica): AsyncGenerator<Uint8Array, Uint8Array> {
    const { size, chunks } = await holder.read(blob, offset, signal);
    senders.add(holder);
    for await (const chunk of chunks) {
      hash?.update(chunk);
      offset += chunk.length;
      if (offset >= size) return chunk;
      yield chunk;
    }
    return new Uint8Array();
  }
  for (let round = 1; round <= BLOB_ROUNDS_MAX; round++) {
    if (round > 1) {
      await sleep(clock, BLOB_ROUND_PAUSE_MS, signal);
      signal.throwIfAborted();
    }
    const before = offset;
    for (const holder of holders) {
      let last: Uint8Array;
      try {
        last = yield* continueWith(holder);
      } catch (error) {
        signal.throwIfAborted();
        reasons.set(holder.nodeId, `${holder.nodeId}: ${messageOf(error)}`);
        onFailed?.(holder);
        continue;
      }
      if (hash === undefined || `sha256:${hash.digest("hex")}` === blob.digest) {
        yield last;
        return;
      }
      await Promise.allSettled(Array.from(senders, (sender) => sender.verify(blob, signal)));
      throw new NodeError(
        "unavailable",
        `a manager sent a damaged copy of ${blob.digest}. It was asked to replace it.`,
      );
    }
    if (offset > before) round = 0;
  }
  const why = [...reasons.values()].join("; ") || "none is known";
  throw new NodeError("unavailable", `no manager delivers ${blob.digest} (${why})`);
}
