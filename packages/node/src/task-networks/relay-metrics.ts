import type { Relay, RouteStats } from "@waggle/relay";
import { LATENCY_BOUNDS_MS } from "@waggle/relay/internal";
import { orTimeout } from "@waggle/swarm-state/internal";
import type { Clock } from "../base/clock.ts";
import { METRICS_COLLECT_TIMEOUT_MS } from "./limits.ts";
import {
  counter,
  type MetricFamily,
  gauge,
  histogramSamples,
  type MetricSample,
} from "../base/metrics-registry.ts";
import { routeOfId } from "./relay/sites.ts";

/**
 * Collects metrics from the relay's processes. While none runs, counters are omitted, since 0 would
 * look like a reset.
 */
export async function relayMetrics(
  relay: Pick<Relay, "stats" | "problems">,
  clock: Clock,
): Promise<MetricFamily[]> {
  const answer = await orTimeout(clock, METRICS_COLLECT_TIMEOUT_MS, relay.stats());
  const stats = answer === "timeout" || answer.processes === 0 ? undefined : answer;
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
      "relay_refused_connections_total",
      "Connections that were reset at a limit of the relay, or of one client",
      () => stats?.connectionsRefusedTotal,
    ),
    counter(
      "relay_closed_idle_connections_total",
      "Idle connections that were closed early, because the relay was near a limit",
      () => stats?.idleClosedTotal,
    ),
    counter(
      "relay_target_failures_total",
      "Failed attempts to reach a task",
      () => stats?.targetFailuresTotal,
    ),
    ...routeMetrics(stats?.routes ?? []),
  ];
}

/** Requests that match no route have an empty host and path. */
function routeMetrics(routes: readonly RouteStats[]): MetricFamily[] {
  return [
    counter("route_requests_total", "Answered requests, by route and class of status", () =>
      routes.flatMap(({ id, statusCounts }) =>
        statusCounts.map((value, at) => ({
          labels: { ...routeOfId(id), status: `${at + 1}xx` },
          value,
        })),
      ),
    ),
    gauge("route_open_requests", "Requests in progress, including streams and WebSockets", () =>
      routes.map(({ id, open }) => ({ labels: routeOfId(id), value: open })),
    ),
    gauge("route_held_requests", "Requests that wait for a ready task", () =>
      routes.map(({ id, held = 0 }) => ({ labels: routeOfId(id), value: held })),
    ),
    counter("route_holds_total", "Requests that had to wait for a task, by result", () =>
      routes.flatMap(({ id, holdCounts }) =>
        Object.entries<number>({ ...holdCounts }).map(([result, value]) => ({
          labels: { ...routeOfId(id), result },
          value,
        })),
      ),
    ),
    {
      name: "route_response_seconds",
      help: "Time from a request to the head of its answer",
      type: "histogram",
      samples: () => routes.flatMap(latencySamples),
    },
  ];
}

function latencySamples({ id, latencyCounts, latencySumMs }: RouteStats): MetricSample[] {
  const bounds = LATENCY_BOUNDS_MS.map((boundMs) => boundMs / 1_000);
  return histogramSamples(
    bounds,
    { counts: latencyCounts, sum: latencySumMs / 1_000 },
    routeOfId(id),
  );
}
