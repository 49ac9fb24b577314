import type { IncomingHttpHeaders } from "node:http";
import { ClientError } from "./errors.ts";
import { isUnsupportedRelease, OLDEST_LIBRARY, UPGRADE_STEP } from "./oldest-release.ts";
import type { Method } from "./options.ts";

/** The reads that every release answers. They show which nodes need an update. */
const OF_ANY_RELEASE = /^GET \/(?:_ping|version|info|whoami|swarm|nodes(?:\/[^/]+)?)$/;

/**
 * Checks the release in the headers of a response, which costs no request.
 * @throws ClientError `unsupported`
 */
export function requireRelease(method: Method, path: string, headers: IncomingHttpHeaders): void {
  // A program that embeds a node reports its own version. Releases after 0.30.0 add this header.
  if (headers["waggle-api"] !== undefined) return;
  const [, release] = /^Waggle\/(\S+)/.exec(String(headers["server"])) ?? [];
  if (release === undefined || release === OLDEST_LIBRARY || !isUnsupportedRelease(release)) return;
  if (OF_ANY_RELEASE.test(`${method} ${path}`)) return;
  const outcome = method === "GET" ? "" : " It may have carried out the request, or a part of it.";
  const message = `the node runs Waggle ${release}, which is too old for this client.${outcome} ${UPGRADE_STEP}`;
  throw new ClientError("unsupported", message);
}
