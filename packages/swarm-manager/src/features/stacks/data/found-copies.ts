import type { View } from "@waggle/swarm-state";
import { storeVolumeName } from "@waggle/swarm-state/internal";
import { precondition } from "../../../errors.ts";
import { VolumePins } from "../../../planner/volumes/pins.ts";
import { foundStoresOf } from "../../../rules/stores.ts";
import { placeOf } from "../../../rules/volume-advice.ts";
import { exactTimeText } from "../../../rules/exact-time.ts";
import { type HistoryAsker, historyOf } from "../../volumes/history.ts";
import type { Place } from "./places.ts";

/**
 * A swarm that is made anew on the node of a standby copy does not know that copy. Its services must not start empty beside it.
 * @throws ControlError `failed-precondition` if a node has such a copy of a volume that no node has.
 */
export async function requireNoFoundCopy(
  asker: HistoryAsker,
  view: View,
  places: readonly Place[],
): Promise<void> {
  const homes = new VolumePins(view);
  for (const { name, getsPin } of places) {
    const { isCreated, move } = homes.homeOf(name);
    const found = getsPin && !isCreated && move === undefined ? foundStoresOf(view, name) : [];
    if (found.length === 0) continue;
    // A node reports a store for a moment after it was deleted.
    const { entries } = await historyOf(asker, view, name);
    const copy = entries.find((entry) => found.some(({ storeId }) => storeId === entry.storeId));
    if (copy?.storeId === undefined) continue;
    throw precondition(
      `volume ${name} would start empty, but ${placeOf(view, copy.nodeId)} has a standby copy of it from ${exactTimeText(copy.atMs ?? 0)}. Nothing changed.` +
        ` To use that copy, run \`swarm-node volume failover ${name}\`. To delete it, run \`swarm-node volume rm ${storeVolumeName(copy.storeId)}\`.`,
    );
  }
}
