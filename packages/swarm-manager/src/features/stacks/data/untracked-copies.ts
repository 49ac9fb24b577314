import type { View } from "@waggle/swarm-state";
import { storeVolumeName } from "@waggle/swarm-state/internal";
import { precondition } from "../../../errors.ts";
import { VolumePins } from "../../../planner/volumes/pins.ts";
import { untrackedStoresOf } from "../../../rules/copy-stores.ts";
import { nodeStateText } from "../../../rules/volume-advice.ts";
import { exactTimeText } from "../../../rules/exact-time.ts";
import { SAME_CHANGE_MS } from "../../../rules/limits.ts";
import { nodeArgument } from "../../../rules/format.ts";
import type { HistoryEntry } from "../../volumes/api.ts";
import { type HistoryContext, fetchHistory } from "../../volumes/history.ts";
import type { DataLocation } from "./data-locations.ts";

/**
 * Checks for standby copies that the state does not track. For example, a node that stores a
 * standby copy may now belong to a new swarm. Services must not ignore that copy and start on an
 * empty volume, or on an old one that a move has left.
 * @throws ControlError `failed-precondition` if such a copy is newer than all that the nodes have
 *   of a volume without a pin.
 */
export async function requireNoUntrackedCopy(
  context: HistoryContext,
  view: View,
  places: readonly DataLocation[],
): Promise<void> {
  const homes = new VolumePins(view);
  for (const { name, getsPin } of places) {
    const { isPinned, isCreated, move } = homes.locationOf(name);
    const isOpen = getsPin && !(isPinned && isCreated) && move === undefined;
    const found = isOpen ? untrackedStoresOf(view, name) : [];
    if (found.length === 0) continue;
    // A node reports a store for a moment after it was deleted.
    const { entries } = await fetchHistory(context, view, name);
    const copy = entries.find((entry) => found.some(({ storeId }) => storeId === entry.storeId));
    const volumes = entries.filter((entry) => entry.storeId === undefined && entry.volume === name);
    if (copy === undefined || volumes.some((volume) => isAsNewAs(volume, copy))) continue;
    throw refusal(view, copy, volumes);
  }
}

function isAsNewAs({ changedAtMs = -Infinity }: HistoryEntry, copy: HistoryEntry): boolean {
  return changedAtMs + SAME_CHANGE_MS >= (copy.changedAtMs ?? copy.atMs ?? 0);
}

function refusal(view: View, copy: HistoryEntry, [older]: readonly HistoryEntry[]): Error {
  const { volume: name, nodeId, storeId = "", atMs = 0 } = copy;
  const start = older ? `with the older data on ${nodeStateText(view, older.nodeId)}` : "empty";
  const otherWay = older
    ? `To use the older data, run \`swarm-node volume move ${name} ${nodeArgument(view, older.nodeId)} --no-copy\`.`
    : `To delete it, run \`swarm-node volume rm ${storeVolumeName(storeId)}\`.`;
  return precondition(
    `volume ${name} would start ${start}, but ${nodeStateText(view, nodeId)} has a standby copy of it from ${exactTimeText(atMs)}. Nothing changed.` +
      ` To use that copy, run \`swarm-node volume failover ${name}\`. ${otherWay}`,
  );
}
