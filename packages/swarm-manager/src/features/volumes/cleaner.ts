import { volumeNamed } from "@waggle/swarm-state";
import type { Transaction, Volume, VolumeAccess, VolumeStandby } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { nodeArgument } from "../../rules/format.ts";
import { REMOVAL_MS_MAX, STANDBY_CHECK_MS, STANDBY_RETRY_MS } from "./limits.ts";
import { markOldCopy, noVolumes, offersCopies } from "./nodes.ts";
import { withStandby } from "./standby/fields.ts";

/**
 * An obsolete copy store, or the old copy that a failover has left on the former node of a volume.
 */
type Leftover = NonNullable<VolumeStandby["obsolete" | "departures"]>[number];

/**
 * Deletes obsolete copy stores, and marks the old copies that failovers have left. It waits for
 * nodes that are unavailable. A key is the name of a volume.
 */
export function createStandbyCleaner({
  store,
  clock,
  openVolumes: open = noVolumes,
}: LeaderContext): LeaderReconciler {
  async function reconcile(name: string, signal: AbortSignal): Promise<number | undefined> {
    const view = store.view();
    const volume = volumeNamed(view, name);
    if (volume === undefined) return undefined;
    const { obsolete = [], departures = [] } = volume.standby ?? {};
    const to = nodeArgument(view, volume.nodeId);

    const forget = (leftover: Leftover): Promise<void> =>
      store.update((tx) => forgetLeftover(tx, name, leftover));
    const cleanUp = async (
      leftover: Leftover,
      work: (access: VolumeAccess) => Promise<void>,
    ): Promise<void> => {
      const node = store.view().get("node", leftover.nodeId);
      if (node === undefined) return forget(leftover);
      const isAway = node.status.state !== "ready" || !offersCopies(node);
      if (isAway) return;
      await withDeadline(clock, REMOVAL_MS_MAX, async (own) => work(open(node, own)), signal);
      await forget(leftover);
    };

    const removals = obsolete.map((leftover) => {
      // After a group has split, the last volume that leaves a store deletes it.
      const isUsedByOthers = view.countBy("volume", "standby", leftover.storeId) > 0;
      if (isUsedByOthers) return forget(leftover);
      return cleanUp(leftover, async ({ copies }) => copies?.remove(leftover.storeId));
    });
    const marks = departures.map((leftover) =>
      cleanUp(leftover, (access) => markOldCopy(access, name, { sinceMs: leftover.sinceMs, to })),
    );
    const results = await Promise.allSettled([...removals, ...marks]);
    for (const result of results) if (result.status === "rejected") throw result.reason;
    return results.length === 0 ? undefined : clock.now() + STANDBY_RETRY_MS;
  }

  return {
    name: "standby-leftovers",
    retry: { minMs: STANDBY_RETRY_MS, maxMs: STANDBY_CHECK_MS },
    describe: (name) => `delete or mark an old copy of volume ${name}`,
    allKeys: (view) =>
      [...view.listBy("volume", "state", "standby")].filter(hasLeftovers).map(({ name }) => name),
    keysOf: ({ object }) => (object.kind === "volume" && hasLeftovers(object) ? [object.name] : []),
    reconcile,
  };
}

function hasLeftovers({ standby }: Volume): boolean {
  return standby?.obsolete !== undefined || standby?.departures !== undefined;
}

/**
 * Removes a leftover from the state. The object of a removed volume stays only for its leftovers,
 * so it goes with the last one.
 */
function forgetLeftover(tx: Transaction, name: string, leftover: Leftover): void {
  const stored = volumeNamed(tx, name);
  if (stored === undefined) return;
  const isOther = (each: Leftover): boolean => !deepEqual(each, leftover);
  const volume = withStandby(stored, {
    obsolete: stored.standby?.obsolete?.filter(isOther),
    departures: stored.standby?.departures?.filter(isOther),
  });
  const { nodeId, formerNodeIds = [], standby, move } = volume;
  const isOnNoNode = nodeId === "" && formerNodeIds.length === 0;
  const isInUse =
    standby !== undefined || move !== undefined || tx.countBy("task", "volume", name) > 0;
  if (isOnNoNode && !isInUse) tx.delete("volume", volume.id);
  else tx.update(volume);
}
