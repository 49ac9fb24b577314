import { type SwarmStore, type View, volumeNamed } from "@waggle/swarm-state";
import { blockOf, pathOfPin, withBlock } from "@waggle/swarm-state/internal";
import { nodesThatKeepVolumes } from "../features/volumes/copy-scan.ts";
import { writeVolume } from "../features/volumes/writes.ts";
import { writeWithSplitting } from "../internal/write-with-splitting.ts";
import { isLive, wasAssigned } from "../planner/task-predicates.ts";
import { VolumePins } from "../planner/volumes/pins.ts";

/**
 * When the state was last written, as far as volumes are concerned. Read it before a recovery
 * changes the state.
 */
export function lastWriteOf(view: View): number {
  let lastMs = 0;
  for (const kind of ["node", "service", "task", "volume"] as const) {
    for (const { updatedAtMs } of view.list(kind)) lastMs = Math.max(lastMs, updatedAtMs);
  }
  return lastMs;
}

/**
 * Marks volume pins as unconfirmed. A volume may have moved, or received its first data, after the
 * recovered state was written. So no new task mounts one until the leader has queried the nodes.
 * Running tasks continue.
 */
export async function markPinsUnconfirmed(store: SwarmStore, stateAtMs: number): Promise<void> {
  await forgetTransfersAndLeases(store);
  const view = store.view();
  const keepers = nodesThatKeepVolumes(view);
  const mayBeElsewhere = (name: string): boolean => {
    const volume = volumeNamed(view, name);
    if (blockOf(volume) !== undefined || pathOfPin(name) !== undefined) return false;
    return keepers.some(({ id }) => id !== volume?.nodeId);
  };
  const pinned = [...view.list("volume")]
    .filter(({ nodeId }) => nodeId !== "")
    .map(({ name }) => name);
  const names = [...new Set([...pinned, ...namesAboutToBePinned(view)])].filter(mayBeElsewhere);
  const block = { type: "awaits-survey", atMs: stateAtMs } as const;
  await writeWithSplitting(names, (part) =>
    store.update((tx) => {
      for (const name of part) {
        writeVolume(tx, name, (volume) => withBlock(volume, block));
      }
    }),
  );
}

/**
 * Drops the recorded transfers of copy stores. One may have finished since, and its new store then
 * holds the only recovery points. An unrecorded store is discovered, and never deleted. Also drops
 * the leases, whose nodes may have returned them since, and have no fence then.
 */
function forgetTransfersAndLeases(store: SwarmStore): Promise<void> {
  return store.update((tx) => {
    for (const volume of [...tx.listBy("volume", "state", "standby")]) {
      if ((volume.standby?.transfers ?? volume.standby?.lease) !== undefined) {
        tx.update({
          ...volume,
          standby: { ...volume.standby, transfers: undefined, lease: undefined },
        });
      }
    }
  });
}

/** The volumes of the tasks that still wait for a node. */
function namesAboutToBePinned(view: View): string[] {
  const pins = new VolumePins(view);
  return [...view.list("task")]
    .filter((task) => isLive(task) && !wasAssigned(task))
    .flatMap((task) => pins.namesOf(task, view.get("service", task.serviceId)));
}
