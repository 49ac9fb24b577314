// Which blobs a manager lets a worker have, and how many at a time.
import { isKeyOfNode, isStandbyImage } from "@waggle/swarm-manager/internal";
import { hasEnded, type Task, type View } from "@waggle/swarm-state";
import { artifactsOf, findArtifact } from "@waggle/swarm-state/internal";
import { NodeError } from "../../base/errors.ts";
import type { ConnectionHandler } from "../../peer/network/node-network.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { BLOB_REQUESTS_PER_WORKER_MAX } from "./limits.ts";
import type { WantedBlob } from "./messages.ts";

/** Whether the blob belongs to a task of the worker, or to an image that a failover to it needs. */
export function isNeeded(view: View, worker: Peer, { artifact = "", digest }: WantedBlob): boolean {
  const isPart = findArtifact(view, artifact)?.blobs.some((blob) => blob.digest === digest);
  if (isPart !== true || !isKeyOfNode(view, worker)) return false;
  for (const task of tasksFor(view, worker.nodeId)) {
    if (!hasEnded(task) && artifactsOf(task.spec.container).includes(artifact)) return true;
  }
  return isStandbyImage(view, worker.nodeId, artifact);
}

/** @throws NodeError `unavailable` unless {@link isNeeded}. */
export function assertNeeded(view: View, worker: Peer, blob: WantedBlob | undefined): void {
  if (blob !== undefined && isNeeded(view, worker, blob)) return;
  throw new NodeError("unavailable", "no task of this node needs it");
}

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

/** The tasks of a node, and those whose volumes are moving there. */
function* tasksFor(view: View, nodeId: string): Generator<Task> {
  yield* view.tasksOfNode(nodeId);
  for (const { name, move } of view.listBy("volume", "state", "moving")) {
    if (move?.toNodeId === nodeId) yield* view.listBy("task", "volume", name);
  }
}
