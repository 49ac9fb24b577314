import type { Annotations } from "./meta.ts";
import { readKnownRoutes, type RouteSpec } from "./route-labels.ts";
import { isWildcard } from "./route.ts";

/** A GET request that a new task must answer before it gets traffic. */
export interface RouteCheck {
  /** The scheme and the host name of the route, and the path that the task receives. */
  readonly url: string;
  /** The port of the task. */
  readonly port: number;
  readonly isH2c: boolean;
  /** The prefix that the route strips. */
  readonly prefix?: string | undefined;
  /** All routes of the service, which say where a redirect leads. */
  readonly routes: readonly RouteSpec[];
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
  const routes = readKnownRoutes(labels);
  return routes.flatMap(({ check, port, host, tls, protocol, stripPrefix }) => {
    if (check === undefined || port === undefined) return [];
    const url = `${tls ? "https" : "http"}://${sampleHostOf(host)}${check}`;
    return { url, port, isH2c: protocol === "h2c", prefix: stripPrefix, routes };
  });
}
