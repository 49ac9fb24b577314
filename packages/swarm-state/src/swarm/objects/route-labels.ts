import { ROUTE_ALLOW_MAX, ROUTE_HEADER_CHARS_MAX, ROUTE_HOLD_MS_MAX } from "../limits.ts";
import type { Labels } from "./fields.ts";
import {
  parseAllowList,
  parseCheck,
  parseFlag,
  parseHeaders,
  parseHoldMs,
  parseHost,
  parseHostOrWildcard,
  parsePathPrefix,
  parsePort,
  parseSecretName,
  parseSize,
  parseSticky,
  parseStripPrefix,
} from "./route-values.ts";
import { isProtected, isWildcard, type Route, ROUTE_LABEL, ROUTE_SECRETS } from "./route.ts";

type SecretKey = (typeof ROUTE_SECRETS)[number];

/** A route as labels describe it: with the names of its secrets. */
export type RouteSpec = Omit<Route, SecretKey> &
  Readonly<Partial<Record<SecretKey, string | undefined>>>;

/** Result of {@link readRouteLabels}. */
export interface LabelledRoutes {
  /** Sorted by host name and path. Empty if there is a problem. */
  readonly routes: readonly RouteSpec[];
  /** A user-facing message for the first error in the labels. */
  readonly problem?: string | undefined;
}

/** The keys that concern tasks, and so have no effect in a redirect. */
const TASK_KEYS = [
  "port",
  "protocol",
  "max-body",
  "hold",
  "check",
  "password",
  "sticky",
  "strip-prefix",
  "compress",
];
const KEYS = [
  "host",
  "path",
  ...TASK_KEYS,
  "redirect",
  "tls",
  "allow",
  "response-headers",
  "certificate",
  "key",
];
const PREFIX = `${ROUTE_LABEL}.`;

/** Returns `undefined` if the route lacks the key. @throws if its value is not as `expected`. */
type ValueReader = <T>(
  key: string,
  parse: (text: string) => T | undefined,
  expected: string,
) => T | undefined;

class LabelError extends Error {}

const results = new WeakMap<Labels, LabelledRoutes>();

/**
 * Reads the labels `waggle.route.KEY` and `waggle.route.NAME.KEY`. Those with the same NAME are one
 * route.
 */
export function readRouteLabels(labels: Labels): LabelledRoutes {
  const result = results.get(labels) ?? read(labels);
  if (Object.isFrozen(labels)) results.set(labels, result);
  return result;
}

/**
 * Reads routes from labels that the managers have already accepted. Tolerates unknown keys, because
 * the managers may run a later release than this worker.
 */
export function readKnownRoutes(labels: Labels): readonly RouteSpec[] {
  const { routes, problem } = readRouteLabels(labels);
  if (problem === undefined) return routes;
  const known = Object.entries(labels).filter(([name]) =>
    KEYS.some((key) => name.endsWith(`.${key}`)),
  );
  return read(Object.fromEntries(known)).routes;
}

/** Whether a label is part of a route. */
export function isRouteLabel(name: string): boolean {
  return name === ROUTE_LABEL || name.startsWith(PREFIX);
}

/** The labels with other names for the secrets of their routes. */
export function renameRouteSecrets(labels: Labels, rename: (name: string) => string): Labels {
  const namesSecret = (name: string): boolean =>
    isRouteLabel(name) && ROUTE_SECRETS.some((key) => name.endsWith(`.${key}`));
  return Object.fromEntries(
    Object.entries(labels).map(([name, value]) => [
      name,
      namesSecret(name) ? rename(value) : value,
    ]),
  );
}

function read(labels: Labels): LabelledRoutes {
  try {
    const starts = new Set(Object.keys(labels).filter(isRouteLabel).map(labelPrefix));
    const routes = Array.from(starts, (start) => readRoute(labels, start));
    refuseOpenTwins(routes);
    return {
      routes: routes.sort((a, b) => (`${a.host} ${a.path}` < `${b.host} ${b.path}` ? -1 : 1)),
    };
  } catch (error) {
    if (error instanceof LabelError) return { routes: [], problem: error.message };
    throw error;
  }
}

/** The name of a label without its key. */
function labelPrefix(name: string): string {
  const start = name.slice(0, name.lastIndexOf(".") + 1);
  if (KEYS.includes(name.slice(start.length))) return start;
  throw new LabelError(
    `the label ${name} is unknown: use ${PREFIX}KEY or ${PREFIX}NAME.KEY, with one of the keys ${KEYS.join(", ")}`,
  );
}

function readRoute(labels: Labels, start: string): RouteSpec {
  const fail = (key: string, problem: string): never => {
    throw new LabelError(`the label ${start}${key} ${problem}`);
  };
  const has = (key: string): boolean => labels[start + key] !== undefined;
  const value: ValueReader = (key, parse, expected) => {
    const text = labels[start + key];
    if (text === undefined) return undefined;
    // Omit the value, which may be the password or key itself.
    const given = parse === parseSecretName ? "" : `, not ${JSON.stringify(text)}`;
    return parse(text.trim()) ?? fail(key, `must be ${expected}${given}`);
  };
  const aHost = "a host name in ASCII or punycode, without scheme, port or path";
  const aSecret = "the name of a secret";
  const host =
    value("host", parseHostOrWildcard, `${aHost}, and with * only as its first label`) ??
    fail("host", "is missing");
  const redirect = value("redirect", parseHost, `${aHost}, and without *`);
  const tls = value("tls", parseFlag, "true or false") ?? true;
  const protocol = value("protocol", (text) => /^(?:http|h2c)$/.exec(text)?.[0], "http or h2c");
  if (redirect === undefined && !has("port")) {
    fail("port", "is missing: name the port of the tasks");
  }
  if (redirect === host) fail("redirect", "names the route's own host");
  for (const key of TASK_KEYS) {
    if (redirect !== undefined && has(key)) fail(key, "has no effect in a redirect: remove it");
  }
  if (has("certificate") !== has("key")) {
    fail(
      has("key") ? "certificate" : "key",
      "is missing: a certificate and its key are two secrets",
    );
  }
  if (!tls && has("certificate")) fail("certificate", "has no effect without TLS: remove it");
  if (tls && isWildcard(host) && !has("certificate")) {
    fail(
      "host",
      `is a wildcard, which gets no automatic certificate: set ${start}certificate and ${start}key, or name each host`,
    );
  }
  if (tls && /^[\d.]+$/.test(host)) {
    fail(
      "host",
      `is an IP address, which gets no certificate: use a name, or set ${start}tls=false`,
    );
  }
  const path =
    value("path", parsePathPrefix, "a prefix such as /api, of letters, digits and _.~@:+,=-") ??
    "/";
  return {
    host,
    path,
    port: value("port", parsePort, "a port from 1 to 65535"),
    protocol: protocol === "h2c" ? protocol : undefined,
    redirect,
    tls,
    bodyBytesMax: value("max-body", parseSize, "a size such as 500k or 10m"),
    holdMs: value(
      "hold",
      parseHoldMs,
      `seconds or minutes, such as 45s or 2m, up to ${ROUTE_HOLD_MS_MAX / 60_000}m`,
    ),
    check: value("check", parseCheck, "a path such as /up"),
    password: value("password", parseSecretName, aSecret),
    certificate: value("certificate", parseSecretName, aSecret),
    key: value("key", parseSecretName, aSecret),
    ...readProxyOptions(value, path),
  };
}

/** Options that are off are absent. */
function readProxyOptions(value: ValueReader, path: string): Partial<RouteSpec> {
  const sticky = value("sticky", parseSticky, "cookie, address or false");
  const prefix = value(
    "strip-prefix",
    (text) => parseStripPrefix(text, path),
    `true, false or a start of the path ${path}`,
  );
  const allow = value(
    "allow",
    parseAllowList,
    `1 to ${ROUTE_ALLOW_MAX} addresses or subnets, such as 203.0.113.7,10.0.0.0/8`,
  );
  const responseHeaders = value(
    "response-headers",
    parseHeaders,
    `lines \`NAME: VALUE\` of up to ${ROUTE_HEADER_CHARS_MAX} ASCII characters in all, with each name once, and none for the transfer such as Content-Length`,
  );
  return {
    ...(typeof sticky === "string" && { sticky }),
    ...(prefix !== undefined && prefix !== "/" && { stripPrefix: prefix }),
    ...(value("compress", parseFlag, "true or false") === true && { compress: true }),
    ...(allow && { allow }),
    ...(responseHeaders && { responseHeaders }),
  };
}

/** Refuses an open route that leads to the very pages that another route protects. */
function refuseOpenTwins(routes: readonly RouteSpec[]): void {
  const pagesOf = ({ host, port, path, stripPrefix = "" }: RouteSpec): string =>
    `${host} ${port} ${path.slice(stripPrefix.length) || "/"}`;
  const toTasks = routes.filter(({ port }) => port !== undefined);
  const guards = new Map(toTasks.filter(isProtected).map((route) => [pagesOf(route), route]));
  for (const route of toTasks) {
    const guard = isProtected(route) ? undefined : guards.get(pagesOf(route));
    if (guard === undefined || guard.path === route.path) continue;
    throw new LabelError(
      `with prefixes stripped, the open route ${route.host}${route.path} leads to the pages that ${guard.host}${guard.path} protects: protect both, or strip less of the path`,
    );
  }
}
