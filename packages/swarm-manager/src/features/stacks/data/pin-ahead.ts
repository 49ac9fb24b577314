import { type RevisionSpec, type Transaction, type Volume, volumeNamed } from "@waggle/swarm-state";
import { STACK_LABEL, volumeId } from "@waggle/swarm-state/internal";
import { ownershipOf } from "../../../planner/volumes/ownership.ts";
import { type Pin, VolumePins } from "../../../planner/volumes/pins.ts";
import { type DataLocation, dataLocationsOf } from "./data-locations.ts";

/**
 * Pins the existing data of services that are not written yet. The tasks that show where it is may
 * be gone by then.
 * @param located Pins of data whose node the state does not show.
 */
export function pinAhead(tx: Transaction, content: RevisionSpec, located: readonly Pin[]): void {
  const homes = new VolumePins(tx);
  for (const place of dataLocationsOf(tx, content)) {
    const { name, getsPin, users } = place;
    updateOwner(tx, place);
    const { nodeIds, isCreated, isPinned, move } = homes.locationOf(name);
    if (!getsPin || isPinned || move !== undefined || nodeIds.length > 1) continue;
    const [nodeId] = nodeIds;
    const pin =
      nodeId === undefined
        ? located.find((each) => each.name === name)
        : { name, nodeId, isCreated, ...ownershipOf(users[0], name) };
    if (pin === undefined) continue;
    const stored = volumeNamed(tx, name);
    const placed = { ...pin, sinceMs: tx.nowMs };
    if (stored === undefined) tx.create<Volume>({ kind: "volume", id: volumeId(name), ...placed });
    else tx.update({ ...stored, ...placed, owner: stored.owner });
  }
}

/**
 * Updates the stack that owns a volume. Imports and data from before 0.6.0 have no owner. A volume
 * that its stack now calls external must outlive `stack rm --volumes`.
 */
function updateOwner(tx: Transaction, { name, isExternal, users: [user] }: DataLocation): void {
  const stored = volumeNamed(tx, name);
  if (stored === undefined) return;
  const isGivenUp = isExternal && stored.owner === user.service.labels[STACK_LABEL];
  const owner = isGivenUp ? undefined : (stored.owner ?? ownershipOf(user, name).owner);
  if (owner !== stored.owner) tx.update({ ...stored, owner });
}
