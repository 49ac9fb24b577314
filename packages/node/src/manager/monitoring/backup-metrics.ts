import { isBackupLate } from "@waggle/swarm-manager/internal";
import { type Cluster, clusterOf, type SwarmStore } from "@waggle/swarm-state";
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
  ];
}
