import { type RouteCheck, type RouteSpec, wildcardOf } from "@waggle/swarm-state/internal";

/**
 * The request that a task receives when a browser follows its redirect. Returns the origin of the
 * new URL instead if that is another site.
 */
export function followRedirect(request: RouteCheck, location: string): RouteCheck | string {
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
