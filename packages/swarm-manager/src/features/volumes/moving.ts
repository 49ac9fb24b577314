import { TaskAccessError } from "@waggle/swarm-state";
import type {
  CopyStage,
  SwarmStore,
  Transaction,
  View,
  Volume,
  VolumeMove,
} from "@waggle/swarm-state";
import { blockOf, operationOf } from "@waggle/swarm-state/internal";

/** A volume with a move. */
export type MovingVolume = Volume & { readonly move: VolumeMove };

export function isMoving(volume: Volume): volume is MovingVolume {
  return volume.move !== undefined;
}

export function movingVolumes(view: View): MovingVolume[] {
  return [...view.listBy("volume", "state", "moving")].filter(isMoving);
}

/** The volumes that move together under this id. */
export function volumesOfGroup(view: View, groupId: string): MovingVolume[] {
  return movingVolumes(view).filter(({ move }) => groupIdOf(move) === groupId);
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

/**
 * Whether an import or a restore overwrites the volume on its own node. Unlike a move, that leaves
 * no original on another node.
 */
export function isInPlace({ nodeId, move }: Volume): boolean {
  return move?.toNodeId === nodeId;
}

/** Whether the volume is blocked because this operation has begun to overwrite its data. */
export function isOverwrittenBy(volume: Volume, moveId: string): boolean {
  const block = blockOf(volume);
  return block?.type === "overwritten" && block.moveId === moveId;
}

/** The request to unpack the volume from a copy store into its staging volume. */
export function stageOf({ name, move }: MovingVolume): CopyStage {
  return { name, moveId: move.id, attempt: move.attempt };
}

/** Creates a permanent error, which a retry would not fix. */
export function permanentError(message: string): TaskAccessError {
  return new TaskAccessError("failed", message);
}

/** The copy store from which the volume's operation takes its data, if it does. */
function sourceStoreOf(volume: Volume): string | undefined {
  const operation = operationOf(volume);
  switch (operation?.type) {
    case "restore":
      return operation.point?.storeId;
    case "failover":
      return operation.storeId;
    case "move":
    case "no-copy":
    case "import":
    case undefined:
      return undefined;
  }
}

/** Whether a restore or a failover takes its data from this copy store. */
export function isStoreRestored(view: View, storeId: string): boolean {
  return movingVolumes(view).some((volume) => sourceStoreOf(volume) === storeId);
}
