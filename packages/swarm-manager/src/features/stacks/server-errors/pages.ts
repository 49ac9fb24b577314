import type { ServiceSpec } from "@waggle/swarm-state";
import {
  isWebPort,
  type RouteCheck,
  readRouteLabels,
  routePagesOf,
} from "@waggle/swarm-state/internal";

/** With the value `false`, server errors at the published ports of a service fail no deployment. */
const CHECK_PORTS_LABEL = "waggle.check-ports";

/**
 * The pages that tell whether a service works: those of its routes, and those of its other
 * published ports that usually serve HTTP. The key of a port is its number after a colon.
 */
export function pagesOf(spec: ServiceSpec): ReadonlyMap<string, RouteCheck> {
  const pages = new Map(routePagesOf(spec));
  if (spec.labels[CHECK_PORTS_LABEL] === "false") return pages;
  const { routes } = readRouteLabels(spec.labels);
  for (const { protocol, publishedPort, targetPort: port } of spec.endpoint?.ports ?? []) {
    const isWeb = protocol === "tcp" && (isWebPort(publishedPort) || isWebPort(port));
    if (!isWeb || routes.some((route) => route.port === port)) continue;
    const number = publishedPort || port;
    pages.set(`:${number}`, { url: `http://localhost:${number}/`, port, isH2c: false, routes: [] });
  }
  return pages;
}

/** Whether a key of {@link pagesOf} is that of a published port. */
export function isPortKey(key: string): boolean {
  return key.startsWith(":");
}

/** Follows the server error in the message of a failure. `key` is one of {@link pagesOf}. */
export function serverErrorAdvice(key = ""): string {
  const optOut = isPortKey(key)
    ? `\`deploy: { labels: [${CHECK_PORTS_LABEL}=false] }\` in the service`
    : "`check: false` in the route";
  return `The release before had no such error. If the new one only starts slowly, set \`healthcheck: { start_period: 5m }\`. If the error is intended, write ${optOut}`;
}
