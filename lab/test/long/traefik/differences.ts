// Judges the two answers to a request.
import { isDeepStrictEqual } from "node:util";
import { type Answer, nameOf } from "./http.ts";
import type { Request } from "./projects.ts";

export interface Comparison {
  readonly request: Request;
  readonly traefik: Answer;
  readonly relay: Answer;
  /** The paths in the project's rules and middlewares. */
  readonly paths: readonly string[];
  /** The answers to the same request over HTTPS. */
  readonly secure: Pick<Comparison, "traefik" | "relay">;
}

/** The differences that need no TO DO, by their titles in docs/reference/TRAEFIK.md. */
export const LISTED: Readonly<Record<string, (comparison: Comparison) => boolean>> = {
  Headers: ({ traefik, relay }) =>
    traefik.seen !== undefined && isDeepStrictEqual(essenceOf(traefik), essenceOf(relay)),
  Refusals: ({ traefik, relay }) =>
    (isRefusal(traefik) && isRefusal(relay)) ||
    (locationOf(traefik) !== undefined && relay.status === 403) ||
    ([401, 413].includes(traefik.status) && relay.status === 308),
  Redirects: ({ request, traefik, relay }) =>
    relay.status === 308 &&
    (withoutScheme(traefik) === withoutScheme(relay) || request.host !== nameOf(request.host)),
  "Plain HTTP": ({ request, traefik, relay, secure }) =>
    request.scheme === "http" &&
    (isRefusal(relay)
      ? isRefusal(secure.relay)
      : locationOf(relay)?.startsWith("https:") === true) &&
    // The client still gets to the same page.
    (traefik.seen === undefined ||
      (secure.relay.status !== 0 && pageOf(traefik) === pageOf(secure.traefik))),
  "Whole segments": (comparison) => boundaryOf(comparison) !== undefined,
  "Unusual paths": ({ request: { target }, traefik, relay }) =>
    /\/\/|%2F/.test(target) ||
    (relay.status === 400 && /\.\.|;|[A-Z]{3}/.test(target)) ||
    (target.includes("%61") && pageOf(traefik) === pageOf(relay).replace("%61", "a")),
};

/** Returns the title of the difference, "none", or `undefined` if it is not listed. */
export function differenceOf(comparison: Comparison): string | undefined {
  if (isDeepStrictEqual(comparison.traefik, comparison.relay)) return "none";
  if (getsThrough(comparison)) return undefined;
  return Object.keys(LISTED).find((title) => LISTED[title]?.(comparison));
}

/** Whether a request that Traefik refuses reaches an application. */
export function getsThrough({ traefik, relay }: Comparison): boolean {
  return isRefusal(traefik) && relay.seen !== undefined;
}

/** A prefix that the request matches either by characters or by segments, but not both. */
export function boundaryOf({ request, paths }: Comparison): string | undefined {
  const path = request.target.replace(/\?.*/, "").replace("%61", "a");
  if (paths.includes(`${path}/`)) return `${path}/`;
  return paths.find(
    (prefix) => path.startsWith(prefix) && !`${path}/`.startsWith(prefix.replace(/\/?$/, "/")),
  );
}

function isRefusal({ status }: Answer): boolean {
  return status === 0 || status >= 400;
}

function pageOf({ seen }: Answer): string {
  return `${seen?.service} ${seen?.target}`;
}

/** Without the port, since the proxies of this test do not listen on 80 and 443. */
function locationOf({ headers: { location } }: Answer): string | undefined {
  return typeof location === "string" ? location.replace(/:\d+/, "") : undefined;
}

function withoutScheme(answer: Answer): string | undefined {
  return locationOf(answer)?.replace(/^\w+/, "");
}

/** An answer without what the entry "Headers" names. */
function essenceOf(answer: Answer): object {
  const { status, headers, seen } = answer;
  const received = (name: string): string => String(seen?.headers[name]);
  return {
    status,
    page: pageOf(answer),
    sent: {
      ...headers,
      vary: headers["content-encoding"] && headers["vary"],
      "cache-control": seen?.headers["authorization"] ? undefined : headers["cache-control"],
    },
    received: {
      ...seen?.headers,
      host: received("host").toLowerCase(),
      "x-forwarded-host": received("x-forwarded-host").toLowerCase(),
      "x-forwarded-prefix": received("x-forwarded-prefix").replace(/\/$/, ""),
      "x-real-ip": undefined,
      "x-forwarded-port": undefined,
      "x-forwarded-server": undefined,
    },
  };
}
