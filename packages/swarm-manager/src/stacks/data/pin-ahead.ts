import { STACK_LABEL, volumeId, volumeNamed } from "@waggle/swarm-state";
import type { RevisionSpec, Transaction, Volume, VolumeUser } from "@waggle/swarm-state";
import { ownershipOf } from "../../planner/volumes/ownership.ts";
import { type Pin, VolumePins } from "../../planner/volumes/pins.ts";
import { placesOf } from "./places.ts";

/**
 * Pins the existing data of services that are not written yet. The tasks that show where it is may be gone by then.
 * @param located Pins of data whose node the state does not show.
 */
export function pinAhead(tx: Transaction, content: RevisionSpec, located: readonly Pin[]): void {
  const homes = new VolumePins(tx);
  for (const { name, getsPin, isExternal, users } of placesOf(tx, content)) {
    const stored = isExternal ? disown(tx, name, users[0]) : volumeNamed(tx, name);
    const { nodeIds, isCreated, isPinned, move } = homes.homeOf(name);
    if (!getsPin || isPinned || move !== undefined || nodeIds.length > 1) continue;
    const [nodeId] = nodeIds;
    const pin =
      nodeId === undefined
        ? located.find((each) => each.name === name)
        : { name, nodeId, isCreated, ...ownershipOf(tx, users[0], name) };
    if (pin === undefined) continue;
    const placed = { ...pin, sinceMs: tx.nowMs };
    if (stored === undefined) tx.create<Volume>({ kind: "volume", id: volumeId(name), ...placed });
    else tx.update({ ...stored, ...placed, owner: stored.owner ?? pin.owner });
  }
}

/** A volume that its stack now calls external must outlive `stack rm --volumes`. */
function disown(tx: Transaction, name: string, { service }: VolumeUser): Volume | undefined {
  const stored = volumeNamed(tx, name);
  if (stored?.owner !== undefined && stored.owner === service.labels[STACK_LABEL])
    tx.update({ ...stored, owner: undefined });
  return volumeNamed(tx, name);
}
