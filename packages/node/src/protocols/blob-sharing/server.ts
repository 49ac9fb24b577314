import { timingSafeEqual } from "node:crypto";
import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import { onAbort } from "@waggle/swarm-state/internal";
import { NodeError } from "../../base/errors.ts";
import type { ConnectionHandler } from "../../peer/network/node-network.ts";
import { limitPerWorker } from "../blobs/limit-per-worker.ts";
import { createResponder, type ResponderOptions } from "../blobs/responder.ts";
import { Turns } from "../blobs/turns.ts";
import { ticketFor } from "./calls.ts";
import { countBytes } from "./count-bytes.ts";
import { SOURCE_KEEPALIVE_MS } from "./limits.ts";
import type { SharedBlobCache } from "./shared-blob-cache.ts";

/** Time for which a worker waits for another that does not read. That one can go elsewhere. */
const READER_IDLE_MS = 30_000;

export interface SharedBlobServerOptions extends ResponderOptions {
  readonly cache: Pick<SharedBlobCache, "get">;
  readonly onSent: (bytes: number) => void;
}

/** Serves `shared-blobs/1`: the `read` of `blobs/1`, for workers that have a ticket. */
export function createSharedBlobServer(options: SharedBlobServerOptions): ConnectionHandler {
  const { cache, onSent } = options;
  const turns = new Turns(options.platform.clock, SOURCE_KEEPALIVE_MS);
  const respond = createResponder(options, READER_IDLE_MS, turns.recordProgress);
  return limitPerWorker((connection, peer) =>
    respond(connection, (request, ended) => {
      if (request.type !== "read" || peer === undefined) throw notAllowed();
      const blob = cache.get(request.digest);
      // The answer does not reveal which blobs this node has.
      if (blob === undefined || !isEqual(request.ticket, ticketFor(peer.nodeId, blob.key))) {
        throw notAllowed();
      }
      // An open file would keep its disk space.
      const release = onAbort(blob.discarded, () => connection.destroy());
      onAbort(ended, release);
      const chunks = countBytes(withPeriodicGc(blob.read(request.offset)), onSent);
      return { size: blob.size, chunks: turns.take(chunks, ended) };
    }),
  );
}

function notAllowed(): NodeError {
  return new NodeError("unavailable", "it has no copy for this ticket");
}

function isEqual(given = "", expected: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(expected)];
  return a.length === b.length && timingSafeEqual(a, b);
}
