import { ROUTE_HOLD_MS_MAX } from "../limits.ts";
import type { Labels } from "./fields.ts";
import { isWildcard, type Route, ROUTE_LABEL, ROUTE_SECRETS } from "./route.ts";

type SecretKey = (typeof ROUTE_SECRETS)[number];

/** A route as labels describe it: with the names of its secrets. */
export type RouteSpec = Omit<Route, SecretKey> &
  Readonly<Partial<Record<SecretKey, string | undefined>>>;

/** Result of {@link readRouteLabels}. @sealed */
export interface LabelledRoutes {
  /** Sorted by host name and path. Empty if there is a problem. */
  readonly routes: readonly RouteSpec[];
  /** A user-facing message for the first error in the labels. */
  readonly problem?: string | undefined;
}

const KEYS = [
  "host",
  "port",
  "path",
  "protocol",
  "redirect",
  "tls",
  "max-body",
  "hold",
  "check",
  ...ROUTE_SECRETS,
];
const PREFIX = `${ROUTE_LABEL}.`;
const HOST = /^(?=.{1,253}$)(?:(?!-)[a-z\d-]{1,63}(?<!-)(?:\.(?!$)|$))+$/;
const PATH = /^(?=.{0,255}$)(?:\/(?!\.\.?(?:\/|$))[\w.~@:+,=-]+)*$/;
const CHECK = /^\/(?!\/)[\w.~@:+,;=&?%/-]{0,254}$/;
const SIZE = /^(\d+(?:\.\d+)?) ?(?:([kmg])(?:i?b)?|b)?$/i;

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
 * a worker may run an earlier release.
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
  const value = <T>(key: string, parse: (text: string) => T | undefined, expected: string) => {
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
  for (const key of ["port", "protocol", "max-body", "hold", "check", "password"]) {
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
  return {
    host,
    path:
      value("path", parsePathPrefix, "a prefix such as /api, of letters, digits and _.~@:+,=-") ??
      "/",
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
    check: value("check", (text) => CHECK.exec(text)?.[0], "a path such as /up"),
    password: value("password", parseSecretName, aSecret),
    certificate: value("certificate", parseSecretName, aSecret),
    key: value("key", parseSecretName, aSecret),
  };
}

function parseHost(text: string): string | undefined {
  return HOST.exec(text.toLowerCase().replace(/\.$/, ""))?.[0];
}

function parseHostOrWildcard(text: string): string | undefined {
  if (!isWildcard(text)) return parseHost(text);
  const rest = parseHost(text.slice("*.".length));
  return rest && `*.${rest}`;
}

function parsePathPrefix(text: string): string | undefined {
  const path = text.replace(/\/$/, "");
  return PATH.test(path) ? path || "/" : undefined;
}

function parsePort(text: string): number | undefined {
  return /^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65_535 ? Number(text) : undefined;
}

function parseFlag(text: string): boolean | undefined {
  return /^(?:true|false)$/i.test(text) ? text.toLowerCase() === "true" : undefined;
}

/** Units are powers of 1024, as in Docker. */
function parseSize(text: string): number | undefined {
  const [, amount, unit = " "] = SIZE.exec(text) ?? [];
  const bytes = Math.floor(Number(amount) * 1024 ** " kmg".indexOf(unit.toLowerCase()));
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : undefined;
}

function parseHoldMs(text: string): number | undefined {
  const [, amount, unit] = /^(\d+)([sm])$/.exec(text === "0" ? "0s" : text) ?? [];
  const holdMs = Number(amount) * (unit === "m" ? 60_000 : 1_000);
  return holdMs <= ROUTE_HOLD_MS_MAX ? holdMs : undefined;
}

function parseSecretName(text: string): string | undefined {
  return /^[\w.-]+$/.test(text) ? text : undefined;
}
