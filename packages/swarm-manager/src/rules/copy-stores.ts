// Finds the copy stores that contain a volume: those in its standby, and those that only their
// nodes know of.
import {
  type View,
  type Volume,
  volumeNamed,
  type VolumeStandby,
  type VolumeStore,
} from "@waggle/swarm-state";
import { storedKey } from "@waggle/swarm-state/internal";

/**
 * The copy stores of the volume's standby: the current one first, then earlier ones that are still
 * kept.
 */
export function recordedStoresOf({ standby }: Volume): VolumeStore[] {
  const stores = [standby?.copy, standby?.target, ...(standby?.earlier ?? []).toReversed()];
  return unique(stores.filter((store) => store !== undefined));
}

/** The stores with states of the volume that a new copy cannot bring back. */
export function pointStoresOf({ copy, earlier = [] }: VolumeStandby = {}): readonly VolumeStore[] {
  return copy?.points === undefined || copy.isLost === true ? earlier : [...earlier, copy];
}

/** Whether the next standby copy may go into this store. */
export function receivesCopies(standby: VolumeStandby | undefined, storeId: string): boolean {
  const { settings, copy, target } = standby ?? {};
  return settings !== undefined && [copy?.storeId, target?.storeId].includes(storeId);
}

/**
 * The copy stores with this volume that nodes report, and the state does not have. Another swarm
 * has made them, or a state that was lost.
 */
export function untrackedStoresOf(view: View, name: string): VolumeStore[] {
  const volume = volumeNamed(view, name);
  const known = volume ? [...recordedStoresOf(volume), ...(volume.standby?.obsolete ?? [])] : [];
  const isKnown = (id: string): boolean =>
    known.some(({ storeId }) => storeId === id) || view.countBy("volume", "standby", id) > 0;
  const reported = [...view.listBy("node", "volume", storedKey(name))].flatMap(
    ({ id: nodeId, description }) =>
      (description?.engine.volumes?.stored ?? [])
        .filter((stored) => stored.name === name && !isKnown(stored.storeId))
        .map(({ storeId }) => ({ nodeId, storeId })),
  );
  return unique(reported);
}

export function allStoresOf(view: View, name: string): VolumeStore[] {
  const volume = volumeNamed(view, name);
  return [...(volume ? recordedStoresOf(volume) : []), ...untrackedStoresOf(view, name)];
}

/** Removes duplicates. Nodes that share an Engine report the same copy stores. */
function unique(stores: readonly VolumeStore[]): VolumeStore[] {
  return [...new Map(stores.map(({ nodeId, storeId }) => [storeId, { nodeId, storeId }])).values()];
}
