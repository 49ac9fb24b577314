import { forwardAbort, onAbort, runPeriodically } from "@waggle/swarm-state/internal";
import { isTransportError } from "@waggle/transport";
import { messageOf } from "../../base/errors.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { type BlobDialer, readRemoteBlob } from "../blobs/client.ts";
import type { DownloadQueue } from "../blobs/download-queue.ts";
import { fetchBlob, type FetchOptions } from "../blobs/fetch.ts";
import type { BlobReplica } from "../blobs/messages.ts";
import type { TrackedBlob, WorkerSource } from "./calls.ts";
import { REPORT_INTERVAL_MS, SOURCE_SILENCE_MS } from "./limits.ts";
import type { Isolation } from "./isolation.ts";
import { checkPieces, DamagedPieceError, type PieceList } from "./pieces.ts";
import type { SharedBlobCache, SharedBlobWriter } from "./shared-blob-cache.ts";
import type { Progress } from "./source-tree.ts";
import { TrackerClient, type TrackerClientOptions } from "./tracker-client.ts";

export interface DownloadOptions extends TrackerClientOptions {
  readonly cache: Pick<SharedBlobCache, "add">;
  readonly isolation: Isolation;
  readonly queue: Pick<DownloadQueue, "active">;
  /** The managers' replicas, in the order in which to try them now. */
  readonly managerReplicas: (dialer: BlobDialer) => Pick<FetchOptions, "holders" | "onFailed">;
}

/** The source that the tracker has chosen. */
interface Assignment {
  /** `null`: the managers. */
  readonly worker: WorkerSource | null;
  /** Aborted when the reader must leave this source. */
  readonly ended: AbortController;
}

/**
 * The bytes of a blob, from the sources that its tracker names. Each piece is checked first, and
 * also kept for other workers. Without a tracker, the managers send the blob.
 * @throws NodeError `unavailable` if the managers do not deliver it either; the reason of `signal`.
 */
export async function* downloadSharedBlob(
  blob: TrackedBlob,
  options: DownloadOptions,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const tracker = new TrackerClient(blob, options);
  const release = onAbort(signal, () => tracker.close());
  const pieces = await tracker.pieces().finally(release);
  if (pieces === undefined) {
    signal.throwIfAborted();
    const { artifact, digest } = blob;
    const { clock } = options.network;
    yield* fetchBlob({ artifact, digest }, { ...options.managerReplicas(options), clock, signal });
    return;
  }
  const writer = await options.cache.add(blob);
  yield* new Download({ ...options, blob, pieces, tracker, writer }).run(signal);
}

interface DownloadParts extends DownloadOptions {
  readonly blob: TrackedBlob;
  readonly pieces: PieceList;
  readonly tracker: TrackerClient;
  readonly writer: SharedBlobWriter | undefined;
}

class Download {
  readonly #parts: DownloadParts;
  readonly #dialer: BlobDialer;
  /** Aborted when the blob is complete, or not wanted any more. */
  readonly #ended = new AbortController();
  #offset = 0;
  #gain = 0;
  #isWaiting = true;
  #assignment: Assignment | undefined;
  /** Resolves when there is an assignment again. */
  #assigned = Promise.withResolvers<Assignment | undefined>();
  #failedSourceId: string | undefined;
  #reportNow: (() => void) | undefined;

  constructor(parts: DownloadParts) {
    this.#parts = parts;
    const onReceived = (bytes: number): void => {
      this.#gain += bytes;
      parts.onReceived?.(bytes);
    };
    this.#dialer = { ...parts, onReceived };
  }

  async *run(signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
    const { blob, writer } = this.#parts;
    // A reader that aborts need not end this generator, so the clean-up depends on the signal.
    this.#ended.signal.addEventListener("abort", () => {
      this.#assignment?.ended.abort(this.#ended.signal.reason);
      this.#assigned.resolve(undefined);
      writer?.end();
    });
    const release = forwardAbort(signal, this.#ended);
    void this.#reportProgress();
    try {
      for await (const piece of this.#readPieces()) {
        this.#isWaiting = false;
        await writer?.append(piece);
        this.#offset += piece.length;
        if (this.#offset === blob.size) this.#ended.abort();
        yield piece;
        this.#isWaiting = true;
      }
    } finally {
      release();
      this.#ended.abort();
    }
  }

  /** Continues at the next source until the blob is complete. */
  async *#readPieces(): AsyncGenerator<Uint8Array, void> {
    const { blob, logger } = this.#parts;
    while (this.#offset < blob.size) {
      this.#ended.signal.throwIfAborted();
      const assignment = this.#assignment ?? (await this.#assigned.promise);
      if (assignment === undefined) continue;
      const { worker, ended } = assignment;
      try {
        yield* worker === null
          ? this.#readFromManagers(ended.signal)
          : this.#readFromWorker(worker, ended.signal);
      } catch (error) {
        if (ended.signal.aborted) continue;
        if (worker === null) throw error;
        const fields = { digest: blob.digest, nodeId: worker.nodeId, error: messageOf(error) };
        logger.info("a worker does not deliver a blob; trying another source", fields);
        this.#giveUp(assignment);
      }
    }
  }

  async *#readFromWorker(
    { ticket, ...node }: WorkerSource,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void> {
    const { blob, isolation } = this.#parts;
    const offset = this.#offset;
    const server = { ...node, protocol: PROTOCOLS.sharedBlobs.name, silenceMs: SOURCE_SILENCE_MS };
    const request = { digest: blob.digest, offset, ticket };
    const { chunks } = await readRemoteBlob(this.#dialer, server, request, signal).catch(
      (error: unknown) => {
        // A dial also counts if the tracker has moved this reader before the timeout.
        const isUnreachable = isTransportError(error) && !this.#ended.signal.aborted;
        if (isUnreachable) isolation.recordUnreachable(node.nodeId);
        throw error;
      },
    );
    isolation.recordAnswer();
    yield* this.#check(chunks, offset);
  }

  #readFromManagers(signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
    const { blob, managerReplicas, network } = this.#parts;
    const { holders, ...replicas } = managerReplicas(this.#dialer);
    return fetchBlob(
      { artifact: blob.artifact, digest: blob.digest },
      {
        ...replicas,
        holders: holders.map((holder) => this.#withCheckedPieces(holder)),
        offset: this.#offset,
        readerChecks: true,
        clock: network.clock,
        signal,
      },
    );
  }

  /** Makes a manager's replica fail at a damaged piece, so that the next continues there. */
  #withCheckedPieces(replica: BlobReplica): BlobReplica {
    const read: BlobReplica["read"] = async (blob, offset, signal) => {
      const pieces = this.#check((await replica.read(blob, offset, signal)).chunks, offset);
      const reportDamage = (): Promise<void> => this.#reportDamage(replica, signal);
      async function* chunks(): AsyncGenerator<Uint8Array> {
        try {
          yield* pieces;
        } catch (error) {
          if (error instanceof DamagedPieceError) void reportDamage();
          throw error;
        }
      }
      return { size: this.#parts.blob.size, chunks: chunks() };
    };
    return { ...replica, read };
  }

  /** The manager then replaces its file. If the request is lost, its weekly check does. */
  async #reportDamage(replica: BlobReplica, signal: AbortSignal): Promise<void> {
    const { blob, logger } = this.#parts;
    const { artifact, digest } = blob;
    try {
      await replica.verify({ artifact, digest }, signal);
    } catch (error) {
      if (signal.aborted) return;
      const fields = { digest, nodeId: replica.nodeId, error: messageOf(error) };
      logger.warn("cannot tell a manager that its copy of a blob is damaged", fields);
    }
  }

  #check(chunks: AsyncIterable<Uint8Array>, offset: number): AsyncGenerator<Uint8Array, void> {
    return checkPieces(chunks, this.#parts.pieces, offset);
  }

  #giveUp({ worker, ended }: Assignment): void {
    ended.abort();
    this.#assignment = undefined;
    this.#assigned = Promise.withResolvers();
    this.#failedSourceId = worker?.nodeId;
    this.#reportNow?.();
  }

  /** Reports to the tracker until the download ends, and follows its answers. */
  async #reportProgress(): Promise<void> {
    const { blob, tracker, network, logger } = this.#parts;
    const { signal } = this.#ended;
    const context = { clock: network.clock, logger, signal, immediate: true };
    const reports = runPeriodically(context, "ask for a source", REPORT_INTERVAL_MS, async () => {
      const worker = await tracker.report(this.#takeProgress());
      // After a failure meanwhile, the answer may name the source that has failed.
      if (this.#failedSourceId === undefined && !signal.aborted) this.#follow(worker);
    });
    this.#reportNow = reports.wake;
    await reports.ended;
    if (this.#offset === blob.size) await tracker.report(this.#takeProgress());
    tracker.close();
  }

  #takeProgress(): Progress {
    const { isolation, writer, queue } = this.#parts;
    const progress = {
      offset: this.#offset,
      gain: this.#gain,
      downloads: Math.max(queue.active, 1),
      key: isolation.isActive ? undefined : writer?.key(),
      isWaiting: this.#isWaiting,
      failedSourceId: this.#failedSourceId,
    };
    this.#gain = 0;
    this.#failedSourceId = undefined;
    return progress;
  }

  /** Without an answer, a working source stays, and the managers replace a failed one. */
  #follow(answer: WorkerSource | null | undefined): void {
    const current = this.#assignment;
    const named = answer === undefined ? (current?.worker ?? null) : answer;
    const worker = this.#parts.isolation.isActive ? null : named;
    if (current !== undefined && current.worker?.nodeId === worker?.nodeId) return;
    this.#assignment = { worker, ended: new AbortController() };
    this.#assigned.resolve(this.#assignment);
    current?.ended.abort();
  }
}
