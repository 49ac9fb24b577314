import { type Transaction, type Volume, volumeNamed } from "@waggle/swarm-state";
import { consistencyGroupOf } from "../../../planner/volumes/consumers.ts";
import { isInPlace, type MovingVolume } from "../moving.ts";
import { afterArrival, pinDigestOf, withStandby } from "../standby/fields.ts";
import { setNode } from "../writes.ts";

/**
 * Completes the restore of a volume with a new pin. A new pin usually needs a new copy store. But
 * if the data is on the same node as before, no late copy of other data can arrive. The standby
 * then keeps its copy store, and its recovery points remain one sequence.
 */
export function completeRestore(tx: Transaction, volume: MovingVolume): void {
  const createdInGroup = (member: Volume): Volume[] =>
    consistencyGroupOf(tx, member).filter(({ isCreated }) => isCreated);
  const { target, copy } = volume.standby ?? {};
  // A store whose first copy was never recorded would take the restored volume for another one, and
  // refuse it.
  const keepsStore =
    isInPlace(volume) &&
    target?.pins === pinDigestOf(createdInGroup(volume)) &&
    target.storeId === copy?.storeId;
  const arrived = keepsStore ? volume : afterArrival(tx, volume);
  setNode(tx, arrived, { nodeId: volume.move.toNodeId, isCreated: true });
  const restored = volumeNamed(tx, volume.name);
  if (!keepsStore || restored === undefined) return;
  const group = createdInGroup(restored);
  for (const member of group) {
    tx.update(withStandby(member, { target: { ...target, pins: pinDigestOf(group) } }));
  }
}
