import { TaskAccessError } from "@waggle/swarm-state";
import type { SwarmStore, Transaction, View, Volume, VolumeMove } from "@waggle/swarm-state";

/** A volume with a move. */
export type MovingVolume = Volume & { readonly move: VolumeMove };

export function movingVolumes(view: View): MovingVolume[] {
  return [...view.listBy("volume", "state", "moving")].filter(
    (volume): volume is MovingVolume => volume.move !== undefined,
  );
}

/** Returns the id shared by volumes that move together. */
export function groupIdOf({ id, groupId = id }: VolumeMove): string {
  return groupId;
}

/**
 * Calls `write` for each volume in one transaction, unless a move has ended.
 * @throws TaskAccessError `permanentError` if one has.
 */
export function updateMoves<T>(
  store: SwarmStore,
  volumes: readonly MovingVolume[],
  write: (tx: Transaction, volume: MovingVolume) => T,
): Promise<T[]> {
  return store.update((tx) =>
    volumes.map(({ id, move }) => {
      const volume = tx.get("volume", id);
      if (volume?.move?.id !== move.id) throw permanentError("the move was cancelled");
      return write(tx, { ...volume, move: volume.move });
    }),
  );
}

/** Ends the moves of the volumes that move together with this one. */
export function cancelCompanions(tx: Transaction, { id, move }: Volume): void {
  for (const other of movingVolumes(tx)) {
    if (move !== undefined && other.id !== id && groupIdOf(other.move) === groupIdOf(move)) {
      tx.update({ ...other, move: undefined });
    }
  }
}

/** Creates a permanent error, which a retry would not fix. */
export function permanentError(message: string): TaskAccessError {
  return new TaskAccessError("failed", message);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Whether a restore or a failover takes its data from this copy store. */
export function isStoreRestored(view: View, storeId: string): boolean {
  return movingVolumes(view).some(
    ({ move }) => (move.failover ?? move.restore?.point)?.storeId === storeId,
  );
}
