import type { StandbyStatus } from "@waggle/swarm-manager";
import { copyStatusOf } from "@waggle/swarm-manager/internal";
import type { SwarmStore } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import {
  type MetricFamily,
  gauge,
  type MetricSample,
  seconds,
} from "../../base/metrics-registry.ts";

/** Metrics of the standby copies of volumes. */
export function standbyMetrics(store: Pick<SwarmStore, "view">, now: () => number): MetricFamily[] {
  const perVolume = (read: (status: StandbyStatus) => number | undefined, withNode = false) =>
    function* (): Generator<MetricSample> {
      for (const volume of [...store.view().listBy("volume", "state", "standby")]) {
        const status = copyStatusOf(store.view(), volume, now());
        const value = status && read(status);
        const node = withNode ? store.view().get("node", status?.copy?.nodeId ?? "") : undefined;
        const labels = { volume: volume.name, ...(node && { node: hostnameOf(node) }) };
        if (value !== undefined) yield { labels, value };
      }
    };
  return [
    gauge(
      "standby_age_seconds",
      "Age of the standby copy of a volume; node has the copy",
      perVolume(({ ageMs }) => seconds(ageMs), true),
    ),
    gauge(
      "standby_wanted_age_seconds",
      "How old the standby copy of a volume may be",
      perVolume(({ settings }) => seconds(settings?.everyMs)),
    ),
    gauge(
      "standby_fresh",
      "1 if the standby copy is as new as asked; 0 if it is older, missing, or on a node that is down",
      perVolume(({ settings, state }) => settings && Number(state === "fresh")),
    ),
  ];
}
