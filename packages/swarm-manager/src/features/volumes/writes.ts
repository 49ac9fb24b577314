import {
  type AutomaticFailover,
  type Task,
  type Transaction,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import {
  createMove,
  type MoveStart,
  operationOf,
  type VolumeOperation,
  withBlock,
} from "@waggle/swarm-state/internal";
import { isActive } from "../../planner/task-predicates.ts";
import { consumersOf, unpinnedVolume } from "../../planner/volumes/pins.ts";
import { withCopiesKept, withoutMove } from "./leftovers.ts";
import { FORMER_NODES_MAX } from "./limits.ts";
import { groupIdOf, type MovingVolume, volumesOfGroup } from "./moving.ts";
import { afterArrival, withStandby } from "./standby/fields.ts";

/**
 * Stops the tasks that use the volume, also those that could stay when their node returns. The
 * orchestrator replaces them.
 */
export function stopConsumers(tx: Transaction, name: string): void {
  for (const task of consumersOf(tx, name)) {
    if (task.mayStay === true) tx.update({ ...task, mayStay: undefined });
    if (isActive(task)) stopForVolume(tx, task);
  }
}

/** Stops a task because of a volume that it needs. */
export function stopForVolume(tx: Transaction, task: Task): void {
  tx.update({ ...task, desiredState: "shutdown", startAfterMs: undefined, stopCause: "volume" });
}

/** Changes a volume. One without an object gets one, without a node. */
export function writeVolume(
  tx: Transaction,
  name: string,
  change: (volume: Volume) => Volume,
): void {
  const stored = volumeNamed(tx, name);
  if (stored === undefined) tx.create<Volume>(change(unpinnedVolume(name)));
  else tx.update(change(stored));
}

/** Begins an operation of the volume, in place of any other. */
export function beginOperation(
  tx: Transaction,
  name: string,
  start: MoveStart,
  operation: VolumeOperation,
): void {
  const move = createMove(name, start, operation);
  writeVolume(tx, name, (volume) => ({
    ...withCopiesKept(withoutMove(tx, volume)),
    move,
    failure: undefined,
  }));
}

/** Ends the operations of the volumes that move together with this one. */
export function cancelCompanions(tx: Transaction, { id, move }: Volume): void {
  if (move === undefined) return;
  for (const other of volumesOfGroup(tx, groupIdOf(move))) {
    if (other.id !== id) tx.update(withoutMove(tx, other));
  }
}

/** Completes an operation: pins the volume to the target node, which has its data. */
export function arrive(tx: Transaction, volume: MovingVolume, isCreated: boolean): void {
  setNode(tx, afterArrival(tx, volume), { nodeId: volume.move.toNodeId, isCreated });
}

/** Gives the volume another node, or none. This ends its operation and its block. */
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
  const hasArrived = volume.move?.toNodeId === home.nodeId;
  const lastFailover = hasArrived ? automaticFailoverOf(volume) : undefined;
  const ended = withBlock(withoutMove(tx, volume, { hasArrived }), undefined);
  tx.update({
    ...withStandby(ended, { lease: undefined, lastFailover }),
    ...home,
    sinceMs: tx.nowMs,
    formerNodeIds: [...former].slice(-FORMER_NODES_MAX),
    failure: undefined,
  });
}

/** The record of the volume's operation, if that is an automatic failover. */
function automaticFailoverOf(volume: Volume): AutomaticFailover | undefined {
  const operation = operationOf(volume);
  if (operation?.type !== "failover") return undefined;
  const { atMs: copyAtMs, fencedAtMs } = operation;
  return fencedAtMs === undefined ? undefined : { fromNodeId: volume.nodeId, copyAtMs, fencedAtMs };
}
