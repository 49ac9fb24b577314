import {
  awaitingConfirmation,
  isBackupLate,
  offsiteOf,
  offsiteProblem,
} from "@waggle/swarm-manager/internal";
import type { Cluster, Offsite, SwarmStore } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import {
  type MetricFamily,
  gauge,
  type MetricSample,
  seconds,
} from "../../base/metrics-registry.ts";

/** Metrics of the swarm's record of its backups. */
export function backupMetrics(store: Pick<SwarmStore, "view">, now: () => number): MetricFamily[] {
  const ofCluster = (read: (cluster: Cluster) => number | undefined) =>
    function* (): Generator<MetricSample> {
      const cluster = clusterOf(store.view());
      const value = cluster && read(cluster);
      if (value !== undefined) yield { labels: {}, value };
    };
  const ofOffsite = (read: (offsite: Offsite) => number | undefined) =>
    ofCluster(() => {
      const offsite = offsiteOf(store.view());
      return offsite && read(offsite);
    });
  const lastComplete = ({ backups }: Offsite) => backups.findLast(({ isPartial }) => !isPartial);
  return [
    gauge(
      "backup_timestamp_seconds",
      "When the last backup was written whole",
      ofCluster(({ lastBackup }) => seconds(lastBackup?.atMs)),
    ),
    gauge(
      "backup_with_volumes_timestamp_seconds",
      "When the last backup with volumes was written whole",
      ofCluster(({ lastBackup }) => seconds(lastBackup?.withVolumesAtMs)),
    ),
    gauge(
      "backup_late",
      "1 if the expected backup is late; absent if none is expected",
      ofCluster((cluster) => cluster.spec.expectBackupMs && Number(isBackupLate(cluster, now()))),
    ),
    gauge(
      "offsite_backup_timestamp_seconds",
      "When the last complete off-site backup began",
      ofOffsite((offsite) => seconds(lastComplete(offsite)?.atMs)),
    ),
    gauge(
      "offsite_backup_bytes",
      "Size of the last complete off-site backup",
      ofOffsite((offsite) => lastComplete(offsite)?.bytes),
    ),
    gauge(
      "offsite_backup_problem",
      "1 if off-site backups are failing, late, partial or paused, or have shrunk; absent without a bucket",
      ofOffsite((offsite) =>
        Number(
          offsiteProblem(offsite, now()) !== undefined || awaitingConfirmation(offsite).length > 0,
        ),
      ),
    ),
  ];
}
