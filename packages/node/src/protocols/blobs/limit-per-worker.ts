import type { ConnectionHandler } from "../../peer/network/node-network.ts";
import { BLOB_REQUESTS_PER_WORKER_MAX } from "./limits.ts";

/** Closes the connections of a worker that has too many. */
export function limitPerWorker(handler: ConnectionHandler): ConnectionHandler {
  const open = new Map<string, number>();
  return (connection, peer) => {
    if (peer?.role === "worker") {
      const { nodeId } = peer;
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
    handler(connection, peer);
  };
}
