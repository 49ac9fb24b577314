import type { Transaction } from "@waggle/swarm-state";
import { type VolumeBlock, withBlock } from "@waggle/swarm-state/internal";
import { choiceOfCopies } from "../../rules/volume-advice.ts";
import { namedNode } from "../../rules/format.ts";
import { withCopiesKept } from "./leftovers.ts";
import { movingVolumes } from "./moving.ts";
import { stopConsumers } from "./writes.ts";

/**
 * Ends all moves of a state that may be outdated. Such a move may have ended, and tasks may have
 * written to its target since. So no task starts until a user has chosen a copy. For the same
 * reason, the leader deletes nothing of these moves, and no copy of one that has failed.
 */
export function interruptMoves(tx: Transaction): void {
  for (const volume of [...tx.list("volume")]) {
    if (volume.leftovers !== undefined) tx.update(withCopiesKept(volume));
  }
  for (const volume of movingVolumes(tx)) {
    const { name, nodeId, move } = volume;
    const ended = { ...volume, move: undefined, failure: "the swarm was recovered or restored" };
    if (nodeId === "" || nodeId === move.toNodeId) {
      tx.update(ended);
      continue;
    }
    stopConsumers(tx, name);
    const choice = choiceOfCopies(tx, volume, move.toNodeId).join(" ");
    const failure = `${ended.failure}, and node ${namedNode(tx, move.toNodeId).name} may have newer data. No task starts until you choose. ${choice}`;
    const block: VolumeBlock = { type: "interrupted", moveId: move.id, newerNodeId: move.toNodeId };
    tx.update(withBlock({ ...ended, failure }, block));
  }
}
