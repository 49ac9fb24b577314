import type { RouteStats } from "../http-types.ts";
import type { RelayStats } from "../types.ts";

/** Adds up the numbers of several processes. */
export function sumStats(all: readonly RelayStats[]): RelayStats {
  const sum = (key: Exclude<keyof RelayStats, "routes">): number =>
    all.reduce((total, stats) => total + stats[key], 0);
  const routes = new Map<string, RouteStats>();
  for (const route of all.flatMap((stats) => stats.routes ?? [])) {
    const before = routes.get(route.id);
    routes.set(route.id, before === undefined ? route : addRoute(before, route));
  }
  return {
    processes: sum("processes"),
    connectionsTotal: sum("connectionsTotal"),
    connectionsFailedTotal: sum("connectionsFailedTotal"),
    connectionsOpen: sum("connectionsOpen"),
    targetFailuresTotal: sum("targetFailuresTotal"),
    ...(routes.size > 0 && { routes: [...routes.values()] }),
  };
}

function addRoute(a: RouteStats, b: RouteStats): RouteStats {
  return {
    id: a.id,
    statusCounts: a.statusCounts.map((count, at) => count + (b.statusCounts[at] ?? 0)),
    latencyCounts: a.latencyCounts.map((count, at) => count + (b.latencyCounts[at] ?? 0)),
    latencySumMs: a.latencySumMs + b.latencySumMs,
    open: a.open + b.open,
  };
}
