import { type Volume, volumeNamed } from "@waggle/swarm-state";
import type { VolumeAccess, VolumeStandby } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../../loop/reconcilers.ts";
import { nodeArgument } from "../../../rules/words.ts";
import { REMOVAL_MS_MAX, STANDBY_CHECK_MS, STANDBY_RETRY_MS } from "../limits.ts";
import { noVolumes, offersCopies, usableFiles } from "../transfer.ts";
import { withStandby } from "./fields.ts";

const hasLeftovers = ({ standby }: Volume): boolean =>
  (standby?.obsolete ?? standby?.departures) !== undefined;

/** Deletes obsolete stores, and marks the old copies that failovers have left. It waits for nodes that are away. A key is the name of a volume. */
export function createStandbyCleaner({
  store,
  clock,
  openVolumes: open = noVolumes,
}: LeaderContext): LeaderReconciler {
  async function reconcile(name: string, signal: AbortSignal): Promise<number | undefined> {
    const view = store.view();
    const { nodeId: homeId = "", standby: { obsolete = [], departures = [] } = {} } =
      volumeNamed(view, name) ?? {};
    const to = nodeArgument(view, homeId);
    /** Without `work`, it only forgets the item. */
    const settle = async (
      item: { nodeId: string },
      work?: (access: VolumeAccess) => Promise<void> | undefined,
    ): Promise<void> => {
      const node = store.view().get("node", item.nodeId);
      if (node !== undefined && work !== undefined) {
        if (node.status.state !== "ready" || !offersCopies(node)) return;
        await withDeadline(clock, REMOVAL_MS_MAX, async (own) => work(open(node, own)), signal);
      }
      await store.update((tx) => {
        const volume = volumeNamed(tx, name);
        const rest = <T>(items?: readonly T[]): T[] | undefined =>
          items?.filter((each) => !deepEqual(each, item));
        const left: VolumeStandby = {
          obsolete: rest(volume?.standby?.obsolete),
          departures: rest(volume?.standby?.departures),
        };
        if (volume === undefined) return;
        const next = withStandby(volume, left);
        const isRemoved =
          next.nodeId === "" && !next.standby && !next.move && !next.formerNodeIds?.length;
        if (isRemoved && tx.countBy("task", "volume", name) === 0) tx.delete("volume", volume.id);
        else tx.update(next);
      });
    };
    const results = await Promise.allSettled([
      // After a group has split, the last volume that leaves a store deletes it.
      ...obsolete.map((each) =>
        settle(
          each,
          view.countBy("volume", "standby", each.storeId) > 0
            ? undefined
            : ({ copies }) => copies?.remove(each.storeId),
        ),
      ),
      ...departures.map((each) =>
        settle(each, async (access) =>
          (await usableFiles(access))?.leave(name, { sinceMs: each.sinceMs, to }),
        ),
      ),
    ]);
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
