import type { CopiedVolume, Volume, VolumeStandby } from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { STANDBY_LEFTOVERS_MAX } from "../limits.ts";

/** The change that ends a standby, and deletes its stores. */
export const NO_STANDBY: VolumeStandby = {
  settings: undefined,
  askedBy: undefined,
  target: undefined,
  copy: undefined,
  problem: undefined,
};

/** The value of `target.pins` for a store of these volumes. */
export function pinsOf(volumes: readonly Volume[]): string {
  return volumeId(
    volumes
      .map(({ name, nodeId, sinceMs }) => `${name} ${nodeId} ${sinceMs}`)
      .sort()
      .join(),
  );
}

/** The volumes whose present pin has a standby copy, as they were when it was made. */
export function copiedOf(volumes: readonly Volume[]): CopiedVolume[] {
  return volumes.flatMap(({ name, sinceMs, standby: { copy } = {} }) =>
    copy?.source?.sinceMs === sinceMs ? { name, identity: copy.source.identity } : [],
  );
}

/** Applies a change to the standby. The stores that it drops become obsolete. */
export function withStandby<T extends Volume>(volume: T, change: VolumeStandby): T {
  const { target, copy } = volume.standby ?? {};
  const next = { ...volume.standby, ...change };
  const stores = new Map(
    [...(next.obsolete ?? []), target, copy].map((each) => [each?.storeId, each]),
  );
  for (const kept of [next.target, next.copy]) stores.delete(kept?.storeId);
  const obsolete = [...stores.values()].flatMap((each) =>
    each ? { nodeId: each.nodeId, storeId: each.storeId } : [],
  );
  const standby = { ...next, obsolete: lastFew(obsolete), departures: lastFew(next.departures) };
  return { ...volume, standby: Object.values(standby).some(Boolean) ? standby : undefined };
}

/** The volume after the copy of its move has arrived. A store on its new node may share its files, so it is no copy of them. */
export function afterArrival<T extends Volume>(volume: T): T {
  const { name, nodeId, sinceMs, move, standby: { copy, departures = [] } = {} } = volume;
  if (move === undefined || (!move.failover && move.source?.name !== name)) return volume;
  return withStandby(volume, {
    target: undefined,
    copy: copy?.nodeId === move.toNodeId ? undefined : copy,
    problem: undefined,
    departures: move.failover && nodeId !== "" ? [...departures, { nodeId, sinceMs }] : departures,
  });
}

function lastFew<T>(items: readonly T[] = []): T[] | undefined {
  return items.length === 0 ? undefined : items.slice(-STANDBY_LEFTOVERS_MAX);
}
