/*
 * A route with an allow list is sent and stored in a form that a node which ignores the list
 * refuses to serve: with a password that nobody has. Nodes of 0.30.0 expect this form, and have it
 * on their disks.
 */
import type { SiteRoute } from "./site.ts";

/** Takes the place of a redirect, for which a node would not ask for the password. */
const UNUSED_PORT = 1;

/**
 * Adds an allow list to a route. The hashes stay in `htpasswd`, which every release keeps off the
 * disk, but no line has the form `NAME:HASH`.
 */
export function lockRoute(
  { redirect, htpasswd, ...route }: SiteRoute,
  allow: readonly string[],
): SiteRoute {
  return {
    ...route,
    port: route.port ?? UNUSED_PORT,
    htpasswd: htpasswd?.replaceAll(":", "\0") ?? "",
    lock: Object.freeze({ allow, hasPassword: htpasswd !== undefined, redirect }),
  };
}

/** Reverses {@link lockRoute}. Returns any other route as it is. */
export function unlockRoute({
  lock,
  ...route
}: SiteRoute): SiteRoute & { readonly allow?: readonly string[] } {
  if (lock === undefined) return route;
  const { allow, hasPassword, redirect } = lock;
  return {
    ...route,
    allow,
    redirect,
    port: redirect === undefined ? route.port : undefined,
    htpasswd: hasPassword ? (route.htpasswd ?? "").replaceAll("\0", ":") : undefined,
  };
}
