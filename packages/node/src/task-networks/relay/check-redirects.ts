import { type RouteCheck, type RouteSpec, wildcardOf } from "@waggle/swarm-state/internal";
import type { HostNetworkPort } from "../../base/platform.ts";
import { ROUTE_CHECK_REDIRECTS_MAX } from "../limits.ts";

type AskTask = NonNullable<HostNetworkPort["askTask"]>;

/** Sends a request to a port of one task. */
export type AskPort = (
  port: number,
  request: Omit<Parameters<AskTask>[1], "signal">,
) => ReturnType<AskTask>;

/** The last response of a {@link visit}. */
export interface Visit {
  readonly status: number;
  /** Follows the status in a message: where it came from, its text, and why the visit ended. */
  readonly details: string;
}

/**
 * Requests a page like a browser: follows redirects through the routes of the service, and keeps
 * cookies meanwhile.
 */
export async function visit(ask: AskPort, first: RouteCheck): Promise<Visit> {
  const jar = new Map<string, string>();
  for (let request = first, redirects = 0; ; redirects++) {
    const { url, isH2c, port, prefix } = request;
    const headers = {
      ...(prefix !== undefined && { "x-forwarded-prefix": prefix }),
      ...(jar.size > 0 && { cookie: [...jar.values()].join("; ") }),
    };
    const response = await ask(port, { url, isH2c, headers });
    const { status, location, cookies = [], excerpt = "" } = response;
    const where = url === first.url ? "" : ` at ${new URL(url).pathname}`;
    const details = `${where}${excerpt && ` (${excerpt})`}`;
    if (status < 300 || status >= 400 || location === undefined || !URL.canParse(location, url)) {
      return { status, details };
    }
    const next = followRedirect(request, location);
    if (typeof next === "string") return { status, details: `${details}, a redirect to ${next}` };
    if (redirects === ROUTE_CHECK_REDIRECTS_MAX) {
      return { status, details: `${details}, too many redirects` };
    }
    for (const cookie of cookies) jar.set(cookie.replace(/=.*/, ""), cookie.replace(/;.*/, ""));
    request = next;
  }
}

/**
 * The request that a task receives when a browser follows its redirect. Returns the origin of the
 * new URL instead if that is another site.
 */
function followRedirect(request: RouteCheck, location: string): RouteCheck | string {
  const { origin, pathname, search } = new URL(request.url);
  const { routes, prefix = "" } = request;
  const next = new URL(location, `${origin}${prefix}${pathname}${search}`);
  next.hostname = routeOf(routes, next)?.redirect ?? next.hostname;
  const route = routeOf(routes, next);
  if (route?.port === undefined) {
    // A check may use paths that no route exposes.
    return next.origin === origin ? { ...request, url: next.href } : next.origin;
  }
  const { tls, port, protocol, stripPrefix } = route;
  const path = next.pathname.slice(stripPrefix?.length) || "/";
  const url = `${tls ? "https" : "http"}://${next.host}${path}${next.search}`;
  return { url, port, isH2c: protocol === "h2c", prefix: stripPrefix, routes };
}

/** The route that serves a URL. One with TLS also takes plain HTTP, which it redirects. */
function routeOf(routes: readonly RouteSpec[], url: URL): RouteSpec | undefined {
  const name = routes.some(({ host }) => host === url.host) ? url.host : wildcardOf(url.host);
  return routes
    .filter(({ host }) => host === name)
    .filter(({ tls }) => url.protocol === "http:" || (tls && url.protocol === "https:"))
    .filter(({ path }) => path === "/" || `${url.pathname}/`.startsWith(`${path}/`))
    .sort((a, b) => b.path.length - a.path.length)[0];
}
