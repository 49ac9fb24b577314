import {
  type AutomaticFailover,
  hasEnded,
  type Task,
  type Transaction,
  type Volume,
  type VolumeMove,
  volumeNamed,
} from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { causeToLeave, isLive, wasAssigned } from "../../planner/task-predicates.ts";
import { offersVolumes } from "../../planner/volumes/filters.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";
import { FORMER_NODES_MAX } from "./limits.ts";
import { withStandby } from "./standby/fields.ts";

/**
 * Stops the tasks that use the volume, also those that could stay when their node returns. The
 * orchestrator replaces them.
 */
export function stopConsumers(tx: Transaction, name: string): void {
  for (const task of consumersOf(tx, name)) {
    if (task.mayStay === true) tx.update({ ...task, mayStay: undefined });
    if (isStoppable(task)) stopForVolume(tx, task);
  }
}

/** Whether a node has the task, and it is neither stopped nor ended. */
export function isStoppable(task: Task): boolean {
  return isLive(task) && wasAssigned(task) && !hasEnded(task);
}

/** Stops a task because of a volume that it needs. */
export function stopForVolume(tx: Transaction, task: Task): void {
  // Agents of earlier releases refuse a cause that they do not know.
  const stopCause = offersVolumes(tx.get("node", task.nodeId))
    ? "volume"
    : (causeToLeave(tx, task) ?? "node-unsuitable");
  tx.update({ ...task, desiredState: "shutdown", startAfterMs: undefined, stopCause });
}

/** Begins a move. A volume without an object gets one. */
export function writeMove(tx: Transaction, name: string, move: VolumeMove): void {
  const stored = volumeNamed(tx, name);
  const unpinned = { kind: "volume", id: volumeId(name), name, nodeId: "" } as const;
  if (stored === undefined) tx.create<Volume>({ ...unpinned, sinceMs: 0, isCreated: false, move });
  else tx.update({ ...stored, move, failure: undefined });
}

/** Gives the volume another node, or none. This ends its move. */
export function setNode(
  tx: Transaction,
  volume: Volume,
  home: Pick<Volume, "nodeId" | "isCreated">,
): void {
  const former = new Set(volume.formerNodeIds);
  // The node that had the data last comes last.
  if (volume.isCreated) {
    former.delete(volume.nodeId);
    former.add(volume.nodeId);
  }
  former.delete(home.nodeId);
  tx.update({
    ...withStandby(volume, { lease: undefined, lastFailover: failoverTo(volume, home.nodeId) }),
    ...home,
    sinceMs: tx.nowMs,
    formerNodeIds: [...former].slice(-FORMER_NODES_MAX),
    move: undefined,
    partialImportId: undefined,
    newerNodeId: undefined,
    survey: undefined,
    failure: undefined,
  });
}

/** The automatic failover that brings the volume to this node, if one does. */
function failoverTo({ nodeId, move }: Volume, toNodeId: string): AutomaticFailover | undefined {
  if (move?.toNodeId !== toNodeId || move.failover?.fencedAtMs === undefined) return undefined;
  return { fromNodeId: nodeId, copyAtMs: move.failover.atMs, fencedAtMs: move.failover.fencedAtMs };
}

/**
 * Whether an import or a restore overwrites the volume on its own node. Unlike a move, that leaves
 * no original on another node.
 */
export function isInPlace({ nodeId, move }: Volume): boolean {
  return move?.toNodeId === nodeId;
}
