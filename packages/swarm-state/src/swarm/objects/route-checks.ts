import type { Annotations } from "./meta.ts";
import { readKnownRoutes } from "./route-labels.ts";
import { isWildcard } from "./route.ts";

/** Feature flag of a node that runs route health checks. */
export const ROUTE_CHECKS_FEATURE = "route-checks";

/** A GET request that a new task must answer before it gets traffic. */
export interface RouteCheck {
  /** The URL, as a client of the route would write it. */
  readonly url: string;
  /** The port of the task. */
  readonly port: number;
  readonly isH2c: boolean;
}

/** A host name that the route serves, even if it has a wildcard. */
function sampleHostOf(host: string): string {
  return isWildcard(host) ? host.replace("*", "waggle-check") : host;
}

/**
 * Reads the route health checks from a service spec or from `Task.service`, so a task keeps the
 * checks that it was created with.
 */
export function routeChecksOf({ labels }: Annotations): readonly RouteCheck[] {
  return readKnownRoutes(labels).flatMap(({ check, port, host, tls, protocol }) => {
    if (check === undefined || port === undefined) return [];
    const url = `${tls ? "https" : "http"}://${sampleHostOf(host)}${check}`;
    return { url, port, isH2c: protocol === "h2c" };
  });
}
