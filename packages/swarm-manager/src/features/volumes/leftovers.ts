// Records what an operation leaves on nodes, in the transaction that ends it. `cleaner.ts` does
// the rest.
import type { View, Volume, VolumeLeftover } from "@waggle/swarm-state";
import { operationOf } from "@waggle/swarm-state/internal";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { LEFTOVERS_MAX } from "./limits.ts";
import { groupIdOf, isMoving, isOverwrittenBy, type MovingVolume } from "./moving.ts";
import { withStandby } from "./standby/fields.ts";

/** Ends the volume's operation, if it has one, and records its leftovers. */
export function withoutMove(
  view: View,
  volume: Volume,
  { hasArrived = false }: { readonly hasArrived?: boolean } = {},
): Volume {
  if (!isMoving(volume)) return volume;
  const { nodeId, sinceMs, standby, leftovers = [], move } = volume;
  const added = leftoverTypesOf(view, volume, hasArrived).map((type) => ({
    type,
    nodeId: move.toNodeId,
    moveId: move.id,
  }));
  const ended = withLeftovers({ ...volume, move: undefined }, [...leftovers, ...added]);
  const leavesOldCopy = hasArrived && nodeId !== "" && nodeId !== move.toNodeId;
  if (!leavesOldCopy) return ended;
  return withStandby(ended, { departures: [...(standby?.departures ?? []), { nodeId, sinceMs }] });
}

function leftoverTypesOf(
  view: View,
  volume: MovingVolume,
  hasArrived: boolean,
): VolumeLeftover["type"][] {
  const { move } = volume;
  const isHalfDone = !hasArrived && isOverwrittenBy(volume, move.id);
  // The staging volume may then hold the only complete data.
  const staging = isHalfDone ? [] : (["staging"] as const);
  // Deleting the copy ends the block. If the node was lost meanwhile, a user decides instead.
  const isUndecided = isHalfDone && isNodeLost(view, move.toNodeId);
  const copy = hasArrived || isUndecided ? [] : (["copy"] as const);
  switch (operationOf(volume).type) {
    case "move":
      // The volumes of a move share one store, which has the id of the first.
      return groupIdOf(move) === move.id ? [...staging, ...copy, "store"] : [...staging, ...copy];
    case "no-copy":
      return [];
    case "import":
      return [...staging, ...copy];
    case "restore":
      return [...staging, "store"];
    case "failover":
      return [...staging];
  }
}

/**
 * Gives up deleting the copies of failed operations. Call it when such a copy may get used or
 * replaced: before a new operation, and after a swarm recovery.
 */
export function withCopiesKept(volume: Volume): Volume {
  return withLeftovers(volume, volume.leftovers?.filter(({ type }) => type !== "copy") ?? []);
}

export function withLeftovers(volume: Volume, leftovers: readonly VolumeLeftover[]): Volume {
  return {
    ...volume,
    leftovers: leftovers.length > 0 ? leftovers.slice(-LEFTOVERS_MAX) : undefined,
  };
}

/** Whether the volume's object has work for nodes, and so must outlive its data. */
export function hasPendingWork({ standby, leftovers }: Volume): boolean {
  return (standby ?? leftovers) !== undefined;
}
