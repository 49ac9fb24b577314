import type { Annotations } from "./meta.ts";
import { readKnownRoutes, type RouteSpec } from "./route-labels.ts";
import { isWildcard } from "./route.ts";
import type { TaskReason } from "./task.ts";

/** Routes whose server errors fail no deployment, as host name and path, separated by spaces. */
const UNCHECKED_ROUTES_LABEL = "waggle.unchecked-routes";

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

/** A server error in reply to one of {@link routePagesOf}. */
export interface ServerError {
  /** Worded to follow "it is". What the application has sent comes after the first colon. */
  readonly failure: string;
  readonly reason: Extract<TaskReason, "server-error-start" | "unavailable-start">;
}

/**
 * `down`: the task does not listen, or sent no valid response. `unknown`: the time ran out, or its
 * node could not be asked.
 */
export type PageResult = "works" | "down" | "unknown" | ServerError;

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
  return routes.flatMap((route) => requestOf(route, route.check, routes) ?? []);
}

/**
 * The requests for the first page of each route, by its host name and path. They tell whether a
 * release works, unless `UNCHECKED_ROUTES_LABEL` names the route.
 */
export function routePagesOf({ labels }: Annotations): ReadonlyMap<string, RouteCheck> {
  const routes = readKnownRoutes(labels);
  const unchecked = labels[UNCHECKED_ROUTES_LABEL]?.split(" ") ?? [];
  const pages = routes.flatMap((route) => {
    const { host, path, stripPrefix } = route;
    const request = requestOf(route, path.slice(stripPrefix?.length) || "/", routes);
    return request && !unchecked.includes(host + path) ? [[host + path, request] as const] : [];
  });
  return new Map(pages);
}

function requestOf(
  { port, host, tls, protocol, stripPrefix }: RouteSpec,
  path: string | undefined,
  routes: readonly RouteSpec[],
): RouteCheck | undefined {
  if (path === undefined || port === undefined) return undefined;
  const url = `${tls ? "https" : "http"}://${sampleHostOf(host)}${path}`;
  return { url, port, isH2c: protocol === "h2c", prefix: stripPrefix, routes };
}

/** Whether programs usually speak HTTP on a port. */
export function isWebPort(port: number): boolean {
  return /^(?:80|[3459]000|8\d{3})$/.test(String(port));
}
