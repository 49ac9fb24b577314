import { compressForLink, type CompressionOptions } from "@waggle/client/internal/packing";
import { isKeyOfNode, isStandbyImage } from "@waggle/swarm-manager/internal";
import { findArtifact, hasEnded } from "@waggle/swarm-state";
import type { BlobReference, SwarmStore, Task, View } from "@waggle/swarm-state";
import { artifactsOf, oneAtATime } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { messageOf, NodeError } from "../../base/errors.ts";
import type { Platform } from "../../base/platform.ts";
import { decodeJson } from "../../peer/json.ts";
import type { ConnectionHandler } from "../../peer/network/node-network.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { BLOB_REQUESTS_PER_WORKER_MAX } from "./limits.ts";
import {
  type BlobReplica,
  type BlobRequest,
  encode,
  requestSchema,
  type StoredDelta,
} from "./messages.ts";

/** Time for which a manager waits for a node that does not read. The node can continue later. */
const BLOB_READER_IDLE_MS = 120_000;

/** Interval of a manager's keepalive messages while it copies or verifies blobs. */
const BLOB_BUSY_INTERVAL_MS = 3_000;

export interface BlobServerOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly own: BlobReplica;
  /** Fetches blobs from the manager with this id. */
  readonly copy: (
    blobs: readonly BlobReference[],
    from: string,
    delta?: StoredDelta,
  ) => Promise<void>;
  readonly platform: Pick<Platform, "clock" | "load">;
}

/** Brotli quality levels. A fast link gets no compression. */
const QUALITIES = [undefined, 1, 2];

/** Serves `blobs/1`. Without a peer, the connection has the shared key of managers. */
export function createBlobServer(options: BlobServerOptions): ConnectionHandler {
  const open = new Map<string, number>();
  const { clock, load } = options.platform;
  // Compress one chunk at a time, to leave the rest of the thread pool to the Raft log.
  const serialize = oneAtATime();
  const compression: CompressionOptions = {
    qualities: QUALITIES,
    now: () => clock.monotonic(),
    run: (work) => serialize(() => load(work())),
  };
  return (connection, peer) => {
    const worker = peer?.role === "worker" ? peer : undefined;
    if (worker !== undefined) {
      const { nodeId } = worker;
      const count = open.get(nodeId) ?? 0;
      if (count >= BLOB_REQUESTS_PER_WORKER_MAX) {
        connection.destroy();
        return;
      }
      open.set(nodeId, count + 1);
      void connection.closed.then(() => {
        const left = (open.get(nodeId) ?? 1) - 1;
        if (left === 0) open.delete(nodeId);
        else open.set(nodeId, left);
      });
    }
    serve(connection, worker, options, compression).catch(() => connection.destroy());
  };
}

async function serve(
  connection: Connection,
  worker: Peer | undefined,
  { store, own, copy, platform: { clock } }: BlobServerOptions,
  compression: CompressionOptions,
): Promise<void> {
  const ended = new AbortController();
  void connection.closed.then(() => ended.abort());
  const withIdleTimeout = <T>(wait: Promise<T>): Promise<T> =>
    wait.finally(clock.setTimer(BLOB_READER_IDLE_MS, () => connection.destroy(), { ref: false }));
  const frames = connection.frames[Symbol.asyncIterator]();
  const first = await withIdleTimeout(frames.next());
  if (first.done === true) return;
  const request = decodeJson(first.value, requestSchema, "request");
  const work = async () => {
    if (worker !== undefined) assertNeeded(store.view(), worker, request);
    if (request.type === "read") return own.read(request, request.offset, ended.signal);
    if (request.type === "verify") await own.verify(request, ended.signal);
    else await copy(request.blobs, request.from, request.delta);
    return undefined;
  };
  const result = await withKeepalive(connection, clock, work()).catch(messageOf);
  if (typeof result === "string") {
    await withIdleTimeout(connection.send(encode({ type: "failed", message: result })));
  } else {
    const isPacked = request.type === "read" ? request.isPacked : undefined;
    await withIdleTimeout(
      connection.send(encode({ type: "done", size: result?.size ?? 0, isPacked })),
    );
    const chunks =
      result && (isPacked ? compressForLink(result.chunks, compression) : result.chunks);
    for await (const chunk of chunks ?? []) await withIdleTimeout(connection.send(chunk));
  }
  // The dialer closes the connection when it has read everything.
  await withIdleTimeout(frames.next());
  connection.destroy();
}

function withKeepalive<T>(connection: Connection, clock: Clock, work: Promise<T>): Promise<T> {
  const later = (): (() => void) =>
    clock.setTimer(BLOB_BUSY_INTERVAL_MS, () => {
      connection.send(encode({ type: "busy" })).catch(() => undefined);
      cancel = later();
    });
  let cancel = later();
  return work.finally(() => cancel());
}

/** The tasks of a node, and those whose volumes are moving there. */
function* tasksFor(view: View, nodeId: string): Generator<Task> {
  yield* view.tasksOfNode(nodeId);
  for (const { name, move } of view.listBy("volume", "state", "moving")) {
    if (move?.toNodeId === nodeId) yield* view.listBy("task", "volume", name);
  }
}

/**
 * Authorizes a worker's request. It may read only the blobs of its tasks, and of the images that a
 * failover to it would need.
 */
function assertNeeded(view: View, worker: Peer, request: BlobRequest): void {
  if (request.type !== "copy" && isKeyOfNode(view, worker)) {
    const { artifact = "", digest } = request;
    const isPart = findArtifact(view, artifact)?.blobs.some((blob) => blob.digest === digest);
    for (const task of isPart === true ? tasksFor(view, worker.nodeId) : []) {
      if (!hasEnded(task) && artifactsOf(task.spec.container).includes(artifact)) return;
    }
    if (isPart === true && isStandbyImage(view, worker.nodeId, artifact)) return;
  }
  throw new NodeError("unavailable", "no task of this node needs it");
}
