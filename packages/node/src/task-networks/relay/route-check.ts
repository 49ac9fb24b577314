import { type RouteCheck, withDeadline } from "@waggle/swarm-state/internal";
import type { Address } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import type { HostNetworkPort } from "../../base/platform.ts";
import { ROUTE_CHECK_REDIRECTS_MAX } from "../limits.ts";

/** Time for a task to respond to the check of a route, with all redirects. */
const ROUTE_CHECK_MS = 5_000;

/**
 * Why a task is not ready: a string while it is not listening, or a `failure` if it responded
 * incorrectly.
 */
export type NotReadyReason = string | { readonly failure: string };

/**
 * Error codes that mean "not listening yet". A Docker Engine accepts connections for such a
 * container, and then closes them.
 */
const NOT_LISTENING = ["ECONNREFUSED", "ECONNRESET", "EPIPE"];

/**
 * Resolves to `undefined` if the task responds with a status from 200 to 299. It may first redirect
 * within its host name.
 */
export function runRouteCheck(
  { askTask, clock }: { readonly askTask?: HostNetworkPort["askTask"]; readonly clock: Clock },
  address: Address,
  { url: first, port, isH2c }: RouteCheck,
): Promise<NotReadyReason | undefined> {
  if (askTask === undefined) return Promise.resolve(undefined);
  // Messages show only the path, because the query string may contain a secret.
  const { origin, pathname } = new URL(first);
  const failing = (result: string): NotReadyReason => ({
    failure: `failing the check of its route: GET ${pathname} ${result}`,
  });
  const follow = async (signal: AbortSignal): Promise<NotReadyReason | undefined> => {
    for (let url = first, redirects = 0; ; redirects++) {
      const { status, location, excerpt = "" } = await askTask(address, { url, isH2c, signal });
      if (status >= 200 && status < 300) return undefined;
      const where = url === first ? "" : ` at ${new URL(url).pathname}`;
      const result = `got status ${status}${where}${excerpt && ` (${excerpt})`}`;
      if (status >= 400 || location === undefined || !URL.canParse(location, url)) {
        return failing(result);
      }
      const next = new URL(location, url);
      if (next.origin !== origin) return failing(`${result}, a redirect to ${next.origin}`);
      if (redirects === ROUTE_CHECK_REDIRECTS_MAX) return failing(`${result}, too many redirects`);
      url = next.href;
    }
  };
  return withDeadline(clock, ROUTE_CHECK_MS, (signal) =>
    follow(signal).catch((error: unknown) => {
      if (signal.aborted) return failing(`got no answer within ${ROUTE_CHECK_MS / 1000} s`);
      const { message, code = message } = error as NodeJS.ErrnoException;
      return NOT_LISTENING.includes(code)
        ? `the task does not answer GET ${pathname} on port ${port} yet`
        : failing(`got no valid answer (${code})`);
    }),
  );
}
