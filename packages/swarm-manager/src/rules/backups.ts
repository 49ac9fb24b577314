import type { Cluster } from "@waggle/swarm-state";

/**
 * A backup is late only after this further share of its interval, because one run takes longer than
 * another.
 */
const BACKUP_GRACE_SHARE = 0.1;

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
