// Which blobs a manager lets a worker have.
import { isKeyOfNode, isStandbyImage } from "@waggle/swarm-manager/internal";
import { hasEnded, type Task, type View } from "@waggle/swarm-state";
import { artifactsOf, findArtifact } from "@waggle/swarm-state/internal";
import { NodeError } from "../../base/errors.ts";
import type { Peer } from "../../peer/network/peer.ts";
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

/** The tasks of a node, and those whose volumes are moving there. */
function* tasksFor(view: View, nodeId: string): Generator<Task> {
  yield* view.tasksOfNode(nodeId);
  for (const { name, move } of view.listBy("volume", "state", "moving")) {
    if (move?.toNodeId === nodeId) yield* view.listBy("task", "volume", name);
  }
}
