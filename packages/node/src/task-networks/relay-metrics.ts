import { setTimeout as sleep } from "node:timers/promises";
import type { Relay } from "@waggle/relay";
import { METRICS_ANSWER_MS } from "./limits.ts";
import { counter, type Family, gauge } from "../base/registry.ts";

/** Asks the relay's processes for their numbers. While there are none, counters have no value: 0 would look like a reset. */
export async function relayMetrics(relay: Pick<Relay, "stats" | "problems">): Promise<Family[]> {
  const answer = await Promise.race([
    relay.stats(),
    sleep(METRICS_ANSWER_MS, undefined, { ref: false }),
  ]);
  const stats = answer?.processes === 0 ? undefined : answer;
  return [
    gauge(
      "relay_processes",
      "Processes of the relay that answer; 0 if it is not needed",
      () => stats?.processes ?? 0,
    ),
    gauge("relay_port_conflicts", "Ports that the relay cannot open", () => relay.problems.length),
    gauge("relay_open_connections", "Open connections and UDP flows", () => stats?.connectionsOpen),
    counter(
      "relay_connections_total",
      "Accepted connections and UDP flows",
      () => stats?.connectionsTotal,
    ),
    counter(
      "relay_failed_connections_total",
      "Accepted connections that reached no task",
      () => stats?.connectionsFailedTotal,
    ),
    counter(
      "relay_target_failures_total",
      "Failed attempts to reach a task",
      () => stats?.targetFailuresTotal,
    ),
  ];
}
