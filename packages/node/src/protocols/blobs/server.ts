import type { BlobReference, SwarmStore } from "@waggle/swarm-state";
import type { ConnectionHandler } from "../../peer/network/node-network.ts";
import { assertNeeded } from "./access.ts";
import { limitPerWorker } from "./limit-per-worker.ts";
import { BLOB_BUSY_INTERVAL_MS, BLOB_CHUNK_BYTES } from "./limits.ts";
import type { BlobReplica, StoredDelta } from "./messages.ts";
import { createResponder, type ResponderOptions } from "./responder.ts";
import { Turns } from "./turns.ts";

/** Time for which a manager waits for a node that does not read. The node can continue later. */
const BLOB_READER_IDLE_MS = 120_000;

export interface BlobServerOptions extends ResponderOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly own: BlobReplica;
  /** Fetches blobs from the manager with this id. */
  readonly copy: (
    blobs: readonly BlobReference[],
    from: string,
    delta?: StoredDelta,
  ) => Promise<void>;
}

/** Serves `blobs/1`. Without a peer, the connection has the shared key of managers. */
export function createBlobServer(options: BlobServerOptions): ConnectionHandler {
  const { store, own, copy, platform } = options;
  const turns = new Turns(platform.clock, BLOB_BUSY_INTERVAL_MS);
  const respond = createResponder(options, BLOB_READER_IDLE_MS, turns.recordProgress);
  return limitPerWorker((connection, peer) =>
    respond(connection, async (request, ended) => {
      const isWorker = peer?.role === "worker";
      if (isWorker) assertNeeded(store.view(), peer, request.type === "copy" ? undefined : request);
      if (request.type === "read") {
        const blob = await own.read(request, request.offset, ended);
        // Manifests and the copies between managers do not wait behind the layers of workers.
        const waits = isWorker && blob.size > BLOB_CHUNK_BYTES;
        return waits ? { size: blob.size, chunks: turns.take(blob.chunks, ended) } : blob;
      }
      if (request.type === "verify") await own.verify(request, ended);
      else await copy(request.blobs, request.from, request.delta);
      return undefined;
    }),
  );
}
