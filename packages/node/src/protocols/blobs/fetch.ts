import { createHash } from "node:crypto";
import type { ArtifactSource } from "@waggle/swarm-agent";
import type { ManagerPeer } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { messageOf, NodeError } from "../../base/errors.ts";
import type { Random } from "../../base/platform.ts";
import { type BlobDialer, createRemoteReplica } from "./client.ts";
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
  readonly onFailed?: (holder: BlobReplica) => void;
}

/**
 * The bytes of a blob. If a manager fails or hangs, the next one continues at the same byte. The
 * last chunk comes only if all bytes match the digest, unless `readerChecks` is set.
 * @throws NodeError `unavailable`; the reason of `signal`.
 */
export async function* fetchBlob(
  blob: WantedBlob,
  { holders, clock, signal, onFailed, readerChecks = false }: FetchOptions,
): AsyncGenerator<Uint8Array, void> {
  const hash = readerChecks ? undefined : createHash("sha256");
  const senders = new Set<BlobReplica>();
  const reasons = new Map<string, string>();
  let offset = 0;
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

export interface ArtifactSourceOptions extends BlobDialer {
  readonly nodeId: string;
  readonly managers: () => readonly ManagerPeer[];
  /** The blobs of this node, while it is a manager. */
  readonly ownBlobs: () => BlobReplica | undefined;
  readonly random: Pick<Random, "next">;
}

/**
 * Reads from the node's own disk if possible. Otherwise from a random manager; those that have
 * failed come last.
 */
export function createArtifactSource(options: ArtifactSourceOptions): ArtifactSource {
  const { clock } = options.network;
  const failed = new Set<string>();
  const holders = (): BlobReplica[] => {
    const others = options.managers().filter(({ nodeId }) => nodeId !== options.nodeId);
    if (others.every(({ nodeId }) => failed.has(nodeId))) failed.clear();
    const remote = others
      .map((peer) => ({ peer, rank: options.random.next() + Number(failed.has(peer.nodeId)) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ peer }) => createRemoteReplica(options, peer));
    const own = options.ownBlobs();
    return own === undefined ? remote : [own, ...remote];
  };
  const onFailed = ({ nodeId }: BlobReplica): void => void failed.add(nodeId);
  return {
    openBlob: (artifact, digest, signal, reading) =>
      Promise.resolve(
        fetchBlob(
          { artifact, digest },
          { ...reading, holders: holders(), clock, signal, onFailed },
        ),
      ),
  };
}
