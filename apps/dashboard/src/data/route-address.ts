import type { RouteJson } from "@waggle/client";

/**
 * The address of a route for a link. `undefined` unless it is HTTP or HTTPS, and leads to the
 * route's own host name.
 */
export function addressOf({
  Host: host,
  URL: text,
}: Pick<RouteJson, "Host" | "URL">): string | undefined {
  if (!/^[a-z0-9-]+(?:\.[a-z0-9-]+)*$/.test(host) || !URL.canParse(text)) return undefined;
  const { protocol, username, password, hostname, href } = new URL(text);
  const isPlain = /^https?:$/.test(protocol) && username + password === "" && hostname === host;
  return isPlain ? href : undefined;
}
