import { hasEnded, localSourcesOf, volumeId } from "@waggle/swarm-state";
import type { RevisionSpec, Transaction, Volume } from "@waggle/swarm-state";
import { causeToLeave, isLive, wasAssigned } from "../planner/task-facts.ts";
import { offersVolumes } from "../planner/volumes/filters.ts";
import { usersOf, VolumePins, wantsPins } from "../planner/volumes/pins.ts";
import { FORMER_NODES_MAX } from "./limits.ts";

/** Stops the tasks that use the volume, also those that could stay when their node returns. The orchestrator replaces them. */
export function stopUsers(tx: Transaction, name: string): void {
  for (const task of usersOf(tx, name)) {
    if (task.mayStay === true) tx.update({ ...task, mayStay: undefined });
    if (!isLive(task) || !wasAssigned(task) || hasEnded(task)) continue;
    // Agents of earlier releases refuse a cause that they do not know.
    const stopCause = offersVolumes(tx.get("node", task.nodeId))
      ? "volume"
      : (causeToLeave(tx, task) ?? "node-unsuitable");
    tx.update({ ...task, desiredState: "shutdown", startAfterMs: undefined, stopCause });
  }
}

/** Gives the volume another node, or none. This ends its move. */
export function setNode(
  tx: Transaction,
  volume: Volume,
  home: Pick<Volume, "nodeId" | "isCreated">,
): void {
  const former = new Set([
    ...(volume.formerNodeIds ?? []),
    ...(volume.isCreated ? [volume.nodeId] : []),
  ]);
  former.delete(home.nodeId);
  tx.update({
    ...volume,
    ...home,
    sinceMs: tx.nowMs,
    formerNodeIds: [...former].slice(-FORMER_NODES_MAX),
    move: undefined,
    partialImportId: undefined,
    newerNodeId: undefined,
    failure: undefined,
  });
}

/** Pins the existing volumes of services that are not written yet. The tasks that show where the data are may be gone by then. */
export function pinAhead(tx: Transaction, { services }: RevisionSpec): void {
  const pins = new VolumePins(tx);
  const wanting = services.filter(
    (service) => !service.spec.mode.type.startsWith("global") && wantsPins(tx, service),
  );
  for (const name of new Set(wanting.flatMap(({ spec }) => localSourcesOf(spec.task)))) {
    const id = volumeId(name);
    if (tx.get("volume", id) !== undefined) continue;
    const {
      nodeIds: [nodeId, ...others],
      isCreated,
    } = pins.homeOf(name);
    if (nodeId === undefined || others.length > 0) continue;
    tx.create<Volume>({ kind: "volume", id, name, nodeId, isCreated, sinceMs: tx.nowMs });
  }
}

/** Whether an import overwrites the volume on its own node. There is no way back from that. */
export function isInPlace({ nodeId, move }: Volume): boolean {
  return move?.toNodeId === nodeId;
}
