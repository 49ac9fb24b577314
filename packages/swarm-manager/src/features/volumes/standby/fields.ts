import type {
  CopiedVolume,
  RetiredCopyStore,
  StoreTransfer,
  Transaction,
  Volume,
  VolumeStandby,
  VolumeStore,
} from "@waggle/swarm-state";
import { operationOf, volumeId } from "@waggle/swarm-state/internal";
import { STANDBY_UNWANTED_MS } from "../../../rules/limits.ts";
import { pointStoresOf, receivesCopies } from "../../../rules/copy-stores.ts";
import { LEFTOVERS_MAX } from "../limits.ts";
import type { MovingVolume } from "../moving.ts";

/** The copy store that gets the next copy of a standby. */
export type StandbyTarget = NonNullable<VolumeStandby["target"]>;

/**
 * The change that ends a standby. Its current copy stores are deleted, unless they become `earlier`
 * ones.
 */
export const NO_STANDBY: VolumeStandby = {
  settings: undefined,
  askedBy: undefined,
  target: undefined,
  copy: undefined,
  problem: undefined,
  lease: undefined,
  lastFailover: undefined,
  outage: undefined,
  requestedAtMs: undefined,
};

/** Asks for a copy ahead of its schedule, if the volume gets copies. */
export function requestCopy(tx: Transaction, volume: Volume): void {
  if (volume.standby?.settings === undefined) return;
  tx.update(withStandby(volume, { requestedAtMs: tx.nowMs }));
}

/**
 * A digest of the pins of these volumes. A copy store is valid for one such digest, recorded in
 * `target.pins`.
 */
export function pinDigestOf(volumes: readonly Volume[]): string {
  const pins = volumes.map(({ name, nodeId, sinceMs }) => `${name} ${nodeId} ${sinceMs}`);
  return volumeId(pins.sort().join());
}

/** The volumes whose current pin has a standby copy, as they were when it was made. */
export function copiedVolumesOf(volumes: readonly Volume[]): CopiedVolume[] {
  return volumes.flatMap(({ name, sinceMs, standby }) => {
    const source = standby?.copy?.source;
    return source?.sinceMs === sinceMs ? [{ name, identity: source.identity }] : [];
  });
}

/** Applies a change to the standby. The stores that it drops become obsolete. */
export function withStandby<T extends Volume>(volume: T, change: VolumeStandby): T {
  const merged = { ...volume.standby, ...change };
  const kept = { ...merged, earlier: lastFew(merged.earlier) };
  const changed = { ...kept, transfers: validTransfersOf(kept) };
  const obsolete = new Map<string, VolumeStore>();
  for (const { nodeId, storeId } of [...(changed.obsolete ?? []), ...storesOf(volume.standby)]) {
    obsolete.set(storeId, { nodeId, storeId });
  }
  for (const { storeId } of storesOf(changed)) obsolete.delete(storeId);
  const standby = {
    ...changed,
    obsolete: lastFew([...obsolete.values()]),
    departures: lastFew(changed.departures),
  };
  const isEmpty = Object.values(standby).every((value) => value === undefined);
  return { ...volume, standby: isEmpty ? undefined : standby };
}

/**
 * The earlier stores of the volume, with that of its last copy. That one stays for its points, and
 * at least until `untilMs`.
 */
export function withCopyAsEarlier({ standby }: Volume, untilMs = 0): readonly RetiredCopyStore[] {
  const { copy, earlier = [] } = standby ?? {};
  if (copy === undefined || copy.isLost === true) return earlier;
  const pointsEndMs = copy.points === undefined ? 0 : copy.atMs + copy.points.keepMs;
  const kept = {
    nodeId: copy.nodeId,
    storeId: copy.storeId,
    untilMs: Math.max(untilMs, pointsEndMs),
    lastAtMs: copy.atMs,
  };
  const isKeptLonger = earlier.some(
    (each) => each.storeId === kept.storeId && each.untilMs >= kept.untilMs,
  );
  if (kept.untilMs === 0 || isKeptLonger) return earlier;
  return [...earlier.filter(({ storeId }) => storeId !== kept.storeId), kept];
}

/** The volume's standby after the data of its operation have arrived. */
export function afterArrival(tx: Transaction, volume: MovingVolume): Volume {
  const operation = operationOf(volume);
  const { toNodeId } = volume.move;
  const { copy, earlier = [], obsolete = [] } = volume.standby ?? {};
  // If the user has chosen other data than those of the copy, the copy stays for a change of mind.
  const untilMs = tx.nowMs + STANDBY_UNWANTED_MS;
  const withOldCopy = withCopyAsEarlier(volume, untilMs);
  const restart = (change: VolumeStandby): Volume =>
    withStandby(volume, { target: undefined, problem: undefined, ...change });
  switch (operation.type) {
    case "no-copy":
    case "import":
      return withStandby(volume, { earlier: withOldCopy });
    case "restore":
      return restart({ copy: undefined, earlier: withOldCopy });
    case "move":
      if (copy?.nodeId !== toNodeId) return restart({});
      // A copy store on the volume's new node cannot serve as its standby copy.
      return restart({ copy: undefined, earlier: withCopyAsEarlier(volume) });
    case "failover": {
      const { storeId, hasPoints } = operation;
      const isOther = (store: VolumeStore): boolean => store.storeId !== storeId;
      if (storeId === copy?.storeId) {
        if (copy.nodeId !== toNodeId) return restart({});
        // Without recovery points, the store may share its files with the volume.
        const kept = copy.points ? withCopyAsEarlier(volume) : earlier.filter(isOther);
        return restart({ copy: undefined, earlier: kept });
      }
      const others = withOldCopy.filter(isOther);
      const used = { nodeId: toNodeId, storeId, untilMs };
      return hasPoints === true
        ? restart({
            copy: undefined,
            earlier: [...others, { ...used, lastAtMs: operation.atMs }],
          })
        : restart({ copy: undefined, earlier: others, obsolete: [...obsolete, used] });
    }
  }
}

/** The stores that a standby uses. */
function storesOf({
  target,
  copy,
  earlier = [],
  transfers = [],
}: VolumeStandby = {}): VolumeStore[] {
  const moving = transfers.flatMap(({ from, to }) => [from, to]);
  return [target, copy, ...earlier, ...moving].filter((store) => store !== undefined);
}

/**
 * Lists the copy store transfers that are still valid. A transfer ends early if its source is given
 * up, or gets copies again.
 */
function validTransfersOf(standby: VolumeStandby): StoreTransfer[] | undefined {
  const canMove = ({ storeId }: VolumeStore): boolean =>
    pointStoresOf(standby).some((each) => each.storeId === storeId) &&
    !receivesCopies(standby, storeId);
  const valid = standby.transfers?.filter(
    ({ from, doneAtMs }) => doneAtMs !== undefined || canMove(from),
  );
  return valid?.length === 0 ? undefined : valid;
}

function lastFew<T>(items: readonly T[] = []): T[] | undefined {
  return items.length === 0 ? undefined : items.slice(-LEFTOVERS_MAX);
}
