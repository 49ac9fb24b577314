import {
  type SwarmStore,
  type Transaction,
  type View,
  type Volume,
  type VolumeAccess,
  type VolumeLeftover,
  volumeNamed,
} from "@waggle/swarm-state";
import {
  blockOf,
  chooseCopyMethod,
  stagingVolumeName,
  withBlock,
  withDeadline,
} from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { offersVolumes } from "../../rules/offers-volumes.ts";
import { nodeArgument } from "../../rules/format.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { hasPendingWork, withLeftovers } from "./leftovers.ts";
import { REMOVAL_MS_MAX, STANDBY_CHECK_MS, STANDBY_RETRY_MS } from "./limits.ts";
import { isOverwrittenBy } from "./moving.ts";
import { noVolumes } from "./nodes.ts";
import { withStandby } from "./standby/fields.ts";

type Context = Pick<LeaderContext, "store" | "clock" | "openVolumes">;

/** An entry of one of a volume's three lists of leftovers. */
interface Entry {
  readonly nodeId: string;
}

/** The work on a node for one entry. */
type Work = (access: VolumeAccess) => Promise<void>;

/**
 * Cleans up after all operations and standbys: deletes temporary data and obsolete copy stores, and
 * marks old copies. It waits for nodes that are unavailable. A key is the name of a volume.
 */
export function createVolumeCleaner(context: Context): LeaderReconciler {
  const { store, clock, openVolumes: open = noVolumes } = context;

  async function reconcile(name: string, signal: AbortSignal): Promise<number | undefined> {
    const view = store.view();
    const volume = volumeNamed(view, name);
    if (volume === undefined) return undefined;

    const cleanUp = async (entry: Entry, work: Work | undefined): Promise<void> => {
      const node = view.get("node", entry.nodeId);
      if (node !== undefined && work !== undefined) {
        if (node.status.state !== "ready" || !offersVolumes(node)) return;
        await withDeadline(clock, REMOVAL_MS_MAX, async (own) => work(open(node, own)), signal);
      }
      await store.update((tx) => forget(tx, name, entry));
    };
    const { obsolete = [], departures = [] } = volume.standby ?? {};
    const results = await Promise.allSettled([
      ...departures.map((each) => cleanUp(each, markOldCopy(view, volume, each.sinceMs))),
      ...obsolete.map((each) => cleanUp(each, removeStore(view, each.storeId))),
      ...(volume.leftovers ?? []).map((each) =>
        cleanUp(each, (access) => removeLeftover(store, access, volume, each)),
      ),
    ]);
    for (const result of results) if (result.status === "rejected") throw result.reason;
    return results.length === 0 ? undefined : clock.now() + STANDBY_RETRY_MS;
  }

  return {
    name: "volume-leftovers",
    retry: { minMs: STANDBY_RETRY_MS, maxMs: STANDBY_CHECK_MS },
    describe: (name) => `delete or mark an old copy of volume ${name}`,
    allKeys: (view) => [...view.list("volume")].filter(hasLeftovers).map(({ name }) => name),
    keysOf: ({ object }) => (object.kind === "volume" && hasLeftovers(object) ? [object.name] : []),
    reconcile,
  };
}

function hasLeftovers({ standby, leftovers }: Volume): boolean {
  return (leftovers ?? standby?.obsolete ?? standby?.departures) !== undefined;
}

/** A node that copies through its Engine cannot mark a volume. */
function markOldCopy(view: View, { name, nodeId }: Volume, sinceMs: number): Work {
  const departure = { sinceMs, to: nodeArgument(view, nodeId) };
  return async (access) => {
    const method = await chooseCopyMethod(access);
    if (method.name !== "engine") await method.files.leave(name, departure);
  };
}

/** After a group has split, only the last volume that leaves a store deletes it. */
function removeStore(view: View, storeId: string): Work | undefined {
  if (view.countBy("volume", "standby", storeId) > 0) return undefined;
  return ({ copies }) => copies.remove(storeId);
}

async function removeLeftover(
  store: SwarmStore,
  access: VolumeAccess,
  volume: Volume,
  leftover: VolumeLeftover,
): Promise<void> {
  switch (leftover.type) {
    case "staging":
      return access.discard(stagingVolumeName(leftover.moveId), leftover.moveId);
    case "store": {
      const method = await chooseCopyMethod(access);
      return method.name === "changes" ? method.copies.remove(leftover.moveId) : undefined;
    }
    case "copy":
      return removeCopy(store, access, volume, leftover);
  }
}

/** Deletes what a failed move or import has written into the volume, and ends its block. */
async function removeCopy(
  store: SwarmStore,
  access: VolumeAccess,
  volume: Volume,
  leftover: VolumeLeftover,
): Promise<void> {
  const { name, nodeId } = volume;
  const isCurrentData = nodeId === leftover.nodeId && blockOf(volume) === undefined;
  // Without the original, even an unverified copy may be the best one.
  if (isCurrentData || isNodeLost(store.view(), nodeId)) return;
  await access.discard(name, leftover.moveId);
  // This finishes a swap that was interrupted. The node then either has complete data, or lacks the
  // volume and rejects its tasks.
  await access.inspect(name);
  await store.update((tx) => {
    const stored = volumeNamed(tx, name);
    // A new operation drops the leftover, because it may overwrite the data again.
    if (stored?.leftovers?.some((each) => deepEqual(each, leftover)) !== true) return;
    if (isOverwrittenBy(stored, leftover.moveId)) tx.update(withBlock(stored, undefined));
  });
}

/**
 * Removes an entry from the state. The object of a removed volume stays only for its leftovers, so
 * it goes with the last one.
 */
function forget(tx: Transaction, name: string, entry: Entry): void {
  const stored = volumeNamed(tx, name);
  if (stored === undefined) return;
  const isOther = (each: Entry): boolean => !deepEqual(each, entry);
  const volume = withStandby(withLeftovers(stored, stored.leftovers?.filter(isOther) ?? []), {
    obsolete: stored.standby?.obsolete?.filter(isOther),
    departures: stored.standby?.departures?.filter(isOther),
  });
  const { nodeId, formerNodeIds = [], move, failure } = volume;
  const isOnNoNode = nodeId === "" && formerNodeIds.length === 0;
  const hasStatus = (move ?? failure ?? blockOf(volume)) !== undefined;
  const isInUse = hasStatus || hasPendingWork(volume) || tx.countBy("task", "volume", name) > 0;
  if (isOnNoNode && !isInUse) tx.delete("volume", volume.id);
  else tx.update(volume);
}
