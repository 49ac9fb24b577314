import type { Cluster } from "@waggle/swarm-state";
import { BACKUP_GRACE_SHARE } from "./limits.ts";

/** Whether a backup is expected, and the last one is too old, or there is none. */
export function isBackupLate({ spec, lastBackup }: Cluster, nowMs: number): boolean {
  if (spec.expectBackupMs === undefined) return false;
  const ageMs = nowMs - (lastBackup?.atMs ?? -Infinity);
  return ageMs > spec.expectBackupMs * (1 + BACKUP_GRACE_SHARE);
}

/** The cluster object after a backup was written whole at this time. */
export function withBackup(cluster: Cluster, atMs: number, hasVolumes: boolean): Cluster {
  const withVolumesAtMs = hasVolumes ? atMs : cluster.lastBackup?.withVolumesAtMs;
  return { ...cluster, lastBackup: { atMs, withVolumesAtMs } };
}
