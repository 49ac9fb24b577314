// All writes of a standby's run. Each one changes all volumes of the group in one transaction.
import type {
  RetiredCopyStore,
  StandbyCopy,
  StandbyProblem,
  Volume,
  VolumeStandby,
} from "@waggle/swarm-state";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { STANDBY_UNWANTED_MS } from "../../../rules/limits.ts";
import type { ArrivedCopy } from "./copy.ts";
import {
  NO_STANDBY,
  pinDigestOf,
  type StandbyTarget,
  withCopyAsEarlier,
  withStandby,
} from "./fields.ts";
import { isPrimaryAvailable, isNeededByMove, isTurnedOff } from "./group.ts";
import type { StandbyRun } from "./run.ts";

/**
 * Stores the standby settings that the services request. If none requests a standby, the volume
 * keeps its last copy: indefinitely, or for `STANDBY_UNWANTED_MS` if a user has turned the standby
 * off.
 */
export async function recordSettings(run: StandbyRun): Promise<void> {
  const { store, clock, group } = run;
  const { settings, askedBy } = group;
  if (settings !== undefined) {
    await writeStandbys(run, () => ({
      settings,
      askedBy,
      ...(!settings.failover && { outage: undefined }),
    }));
    return;
  }
  const turnedOff = group.volumes.filter((volume) => isTurnedOff(store.view(), group, volume));
  const turnedOffIds = new Set(turnedOff.map(({ id }) => id));
  await writeStandbys(run, (volume) =>
    turnedOffIds.has(volume.id)
      ? {
          ...NO_STANDBY,
          earlier: withCopyAsEarlier(volume, clock.now() + STANDBY_UNWANTED_MS),
        }
      : { settings: undefined, problem: undefined, outage: undefined, requestedAtMs: undefined },
  );
}

/**
 * Releases the earlier copy stores that have expired. They stay while their volume is not safe on
 * its node.
 */
export async function recordExpiry(run: StandbyRun): Promise<void> {
  const view = run.store.view();
  await writeStandbys(run, (volume) => {
    const mayExpire = isPrimaryAvailable(view, volume);
    const isKept = ({ nodeId, untilMs }: RetiredCopyStore): boolean =>
      view.get("node", nodeId) !== undefined && (!mayExpire || untilMs > run.clock.now());
    return { earlier: volume.standby?.earlier?.filter(isKept) };
  });
}

/**
 * Records the store before it is created, so that it can be deleted after a crash. Returns false if
 * the run is outdated.
 */
export function recordTarget(run: StandbyRun, target: StandbyTarget): Promise<boolean> {
  return writeStandbys(run, () => ({ target }));
}

/** Records whether a copy store still exists on its node, and whether it is intact. */
export async function recordStoreCheck(
  run: StandbyRun,
  storeId: string,
  state: "whole" | "damaged" | "lost",
): Promise<void> {
  const isLost = state === "lost" || undefined;
  const isDamaged = state === "damaged" || undefined;
  await writeStandbys(run, ({ standby }) => {
    if (standby?.copy?.storeId === storeId) return { copy: { ...standby.copy, isLost, isDamaged } };
    return isLost ? { earlier: standby?.earlier?.filter((each) => each.storeId !== storeId) } : {};
  });
}

/**
 * Records a copy that has just arrived. `comparedAtMs` is absent if this copy has compared all
 * files.
 */
export async function recordCopy(
  run: StandbyRun,
  { nodeId, storeId }: StandbyTarget,
  { ageMs, pauseMs, bytes, sentBytes, volumes }: ArrivedCopy,
  {
    startMs,
    comparedAtMs,
    points,
  }: Pick<StandbyCopy, "points"> & {
    readonly startMs: number;
    readonly comparedAtMs?: number | undefined;
  },
): Promise<void> {
  const nowMs = run.clock.now();
  const copy = {
    nodeId,
    storeId,
    sentBytes,
    bytes,
    atMs: nowMs - ageMs,
    pauseMs,
    tookMs: nowMs - startMs,
    comparedAtMs: comparedAtMs ?? nowMs,
    ...(points && { points }),
  };
  await writeStandbys(run, (volume) => {
    const { name, sinceMs, standby } = volume;
    const copied = volumes.find((each) => each.name === name);
    // A request that has come since this run read its group needs another copy.
    const served = run.group.volumes.find((each) => each.name === name)?.standby?.requestedAtMs;
    const requestedAtMs = standby?.requestedAtMs === served ? undefined : standby?.requestedAtMs;
    if (copied === undefined) return { problem: undefined, requestedAtMs };
    const source = { sinceMs, identity: copied.identity };
    const earlier =
      standby?.copy?.storeId === storeId ? standby.earlier : withCopyAsEarlier(volume);
    return { problem: undefined, requestedAtMs, copy: { ...copy, source }, earlier };
  });
}

/** Records why there is no new copy. The time of the first problem stays until a copy succeeds. */
export async function recordProblem(
  run: StandbyRun,
  problem: Omit<StandbyProblem, "sinceMs">,
): Promise<void> {
  await writeStandbys(run, ({ standby }) => ({
    problem: { ...problem, sinceMs: standby?.problem?.sinceMs ?? run.clock.now() },
  }));
}

/**
 * Updates the group's standbys. Writes nothing and returns false if the run is outdated: a pin has
 * changed, or a move has begun.
 */
function writeStandbys(
  { store, group }: StandbyRun,
  changeOf: (volume: Volume) => VolumeStandby,
): Promise<boolean> {
  return store.update((tx) => {
    const volumes = group.volumes.flatMap(({ id }) => tx.get("volume", id) ?? []);
    const isOutdated =
      pinDigestOf(volumes) !== pinDigestOf(group.volumes) || volumes.some(isNeededByMove);
    if (isOutdated) return false;
    for (const volume of volumes) {
      const changed = withStandby(volume, changeOf(volume));
      if (!deepEqual(changed, volume)) tx.update(changed);
    }
    return true;
  });
}
