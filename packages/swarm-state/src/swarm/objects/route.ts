import { LIST_ITEMS_MAX, ROUTE_HOLD_MS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, integer, oneOf } from "../../helpers/schema/scalars.ts";
import type { Fields, Schema } from "../../helpers/schema/schema.ts";
import { labels, objectId, shortText } from "./fields.ts";

/** A secret that a route uses. */
export interface RouteSecret {
  readonly id: string;
  readonly name: string;
}

/**
 * An HTTP route: how nodes handle requests for a host name and path. It has either `port` or
 * `redirect`.
 */
export interface Route {
  /**
   * In lower case and punycode. `*.example.com` stands for each name with one more label that has
   * no route of its own.
   */
  readonly host: string;
  /** A prefix of whole segments: `/`, or a path without a slash at its end. */
  readonly path: string;
  /** The port of the service's tasks. */
  readonly port?: number | undefined;
  /** `h2c`: the tasks speak HTTP/2 without TLS, as for gRPC. Absent: HTTP/1.1. */
  readonly protocol?: "h2c" | undefined;
  /** The host name to which clients are sent. */
  readonly redirect?: string | undefined;
  /** Whether it is served over HTTPS. Plain HTTP is then redirected. */
  readonly tls: boolean;
  /** The size limit of a request's body. Absent: none. */
  readonly bodyBytesMax?: number | undefined;
  /**
   * How long requests wait while the service has no ready task. Absent: its stop grace period and
   * 20 s.
   */
  readonly holdMs?: number | undefined;
  /**
   * The health check path, such as `/up`. A new task gets traffic only after it has answered a GET
   * of it with a status from 200 to 299.
   */
  readonly check?: string | undefined;
  /** What keeps a client on one task. Absent: requests go to the tasks in turn. */
  readonly sticky?: "cookie" | "address" | undefined;
  /** The start of `path` that is removed before a request reaches a task. */
  readonly stripPrefix?: string | undefined;
  /** Whether nodes compress responses. */
  readonly compress?: boolean | undefined;
  /** The addresses and subnets of the clients that may use the route. Absent: all may. */
  readonly allow?: readonly string[] | undefined;
  /** Headers of every response, by name. They replace the task's; an empty value removes it. */
  readonly responseHeaders?: Readonly<Record<string, string>> | undefined;
  /** The basic-auth secret: one `NAME:HASH` line per user, as written by `htpasswd -B`. */
  readonly password?: RouteSecret | undefined;
  /** The user's own certificate chain, as PEM. */
  readonly certificate?: RouteSecret | undefined;
  /** The key of `certificate`, as PEM. */
  readonly key?: RouteSecret | undefined;
}

/** The proxies that nodes trust to report a client's IP address. */
export interface TrustedProxies {
  /** IPv4 or IPv6 addresses or subnets, such as `10.0.0.0/24`. */
  readonly subnets: readonly string[];
  /**
   * Whether their connections may or must start with a header of the PROXY protocol. Absent: they
   * must not.
   */
  readonly proxyProtocol?: "optional" | "required" | undefined;
}

/** The start of the names of the labels that describe a service's routes. */
export const ROUTE_LABEL = "waggle.route";

/** The keys of a route that name secrets. */
export const ROUTE_SECRETS = ["password", "certificate", "key"] as const;

/** Whether the route keeps some clients out. */
export function isProtected({
  password,
  allow,
}: Partial<Record<"password" | "allow", unknown>>): boolean {
  return password !== undefined || allow !== undefined;
}

/** Whether the host name of a route stands for many names. */
export function isWildcard(host: string): boolean {
  return host.startsWith("*.");
}

/** The wildcard that stands for a host name, such as `*.example.com` for `shop.example.com`. */
export function wildcardOf(host: string): string {
  return host.replace(/^[^.]+(?=\.)/, "*");
}

const NO_ROUTES: readonly Route[] = Object.freeze([]);

/** The routes of a service, which the managers read from its labels. */
export function routesOf(service: {
  readonly endpoint?: { readonly routes?: readonly Route[] | undefined } | undefined;
}): readonly Route[] {
  return service.endpoint?.routes ?? NO_ROUTES;
}

/** Whether the swarm has to obtain a certificate for the route. */
export function needsCertificate({ tls, certificate }: Route): boolean {
  return tls && certificate === undefined;
}

/** The distinct ports of tasks to which the routes lead. */
export function routedPortsOf(routes: readonly Pick<Route, "port">[]): readonly number[] {
  return [...new Set(routes.flatMap(({ port }) => port ?? []))].sort((a, b) => a - b);
}

/** The secrets that a route uses. */
export function secretsOfRoute({ password, certificate, key }: Route): readonly RouteSecret[] {
  return [password, certificate, key].filter((secret) => secret !== undefined);
}

const secret = optional(record<RouteSecret>({ id: objectId, name: shortText }));

/** The route fields that are sent to nodes unchanged. */
export type SentRouteFields = Omit<
  Route,
  "host" | "check" | "allow" | (typeof ROUTE_SECRETS)[number]
>;

export const routeFields: Fields<SentRouteFields> = {
  path: shortText,
  port: optional(integer(1, 65_535)),
  protocol: optional(oneOf(["h2c"])),
  redirect: optional(shortText),
  tls: flag,
  bodyBytesMax: optional(integer(1)),
  holdMs: optional(integer(0, ROUTE_HOLD_MS_MAX)),
  sticky: optional(oneOf(["cookie", "address"])),
  stripPrefix: optional(shortText),
  compress: optional(flag),
  responseHeaders: optional(labels),
};

export const routeSchema: Schema<Route> = record<Route>({
  ...routeFields,
  host: shortText,
  check: optional(shortText),
  allow: optional(list(shortText, LIST_ITEMS_MAX)),
  password: secret,
  certificate: secret,
  key: secret,
});

export const trustedProxiesSchema: Schema<TrustedProxies> = record<TrustedProxies>({
  subnets: list(shortText, LIST_ITEMS_MAX),
  proxyProtocol: optional(oneOf(["optional", "required"])),
});
