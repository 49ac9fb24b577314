import type { StandbyCopy, StandbySettings, Volume } from "@waggle/swarm-state";
import { blockOf } from "@waggle/swarm-state/internal";

/** A standby copy may be this much older than its settings ask, and still serve a backup. */
const FRESH_COPY_GRACE_MS = 60_000;

/** A standby copy that a backup may save in place of its volumes. */
export interface FreshCopy extends StandbyCopy {
  readonly maxAgeMs: number;
}

/** Finds one standby copy that is fresh, and has the current data of all these volumes. */
export function freshCopyOf(volumes: readonly Volume[], nowMs: number): FreshCopy | undefined {
  const { copy, settings } = volumes[0]?.standby ?? {};
  if (copy === undefined || settings === undefined) return undefined;
  const maxAgeMs = maxAgeOf(settings);
  if (nowMs - copy.atMs > maxAgeMs) return undefined;
  return volumes.every((volume) => isCopiedIn(volume, copy)) ? { ...copy, maxAgeMs } : undefined;
}

function maxAgeOf({ everyMs }: StandbySettings): number {
  return everyMs + FRESH_COPY_GRACE_MS;
}

/** A move, an import, a restore and a failover each begin a new pin, which the copy predates. */
function isCopiedIn(volume: Volume, { storeId }: StandbyCopy): boolean {
  const copy = volume.standby?.copy;
  if (copy?.storeId !== storeId || copy.isLost === true || copy.isDamaged === true) return false;
  const isSettled = volume.move === undefined && blockOf(volume) === undefined;
  return isSettled && copy.source?.sinceMs === volume.sinceMs;
}
