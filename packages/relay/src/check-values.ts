import { isIP } from "node:net";
import { messageOf, RelayError } from "./errors.ts";
import type { HostCertificate, Route, TrustedProxies } from "./http-types.ts";
import { isForwarded, isToken } from "./http/fields.ts";
import { toSubnetLists } from "./http/routing/subnets.ts";
import { HOLD_MS_MAX, ID_LENGTH_MAX, PROXY_SUBNETS_MAX } from "./limits.ts";
import type { Address, Listener, Peer, Target } from "./types.ts";

export function checkListener(listener: Listener): void {
  const { id, protocol, host, port, pool, proxyProtocol, serves } = listener;
  checkId("the id of a listener", id);
  checkOneOf(`listener ${id}: protocol`, protocol, ["tcp", "udp"]);
  checkHost(`listener ${id}: host`, host);
  checkInteger(`listener ${id}: port`, port, [0, 65_535]);
  if (serves !== undefined) {
    checkOneOf(`listener ${id}: serves`, serves, ["http", "https"]);
    if (protocol === "udp" || proxyProtocol !== undefined) {
      throw invalid(`listener ${id}: HTTP needs TCP without the PROXY protocol`);
    }
    return;
  }
  checkId(`listener ${id}: pool`, pool);
  if (proxyProtocol === undefined) return;
  checkOneOf(`listener ${id}: proxyProtocol`, proxyProtocol, [1, 2]);
  if (protocol === "udp") throw invalid(`listener ${id}: the PROXY protocol needs TCP`);
}

export function checkTarget({ id, protocol, pool, address, peer, pid }: Target): void {
  checkId("the id of a target", id);
  checkOneOf(`target ${id}: protocol`, protocol, ["tcp", "udp"]);
  checkId(`target ${id}: pool`, pool);
  if ((address === undefined) === (peer === undefined)) {
    throw invalid(`target ${id} needs either an address or a peer`);
  }
  if (address !== undefined) checkAddress(`target ${id}`, address);
  if (pid !== undefined) checkInteger(`target ${id}: pid`, pid, [1, 2 ** 31 - 1]);
}

export function checkPeer({ id, address }: Peer): void {
  checkId("the id of a peer", id);
  if (address !== undefined) checkAddress(`peer ${id}`, address);
}

export function checkRoute(route: Route): void {
  const { id, host, path = "/", pool, redirect, htpasswd = "", bodyBytesMax = 0 } = route;
  checkId("the id of a route", id);
  checkHostPattern(`route ${id}: host`, host);
  if (typeof path !== "string" || !path.startsWith("/")) {
    throw invalid(`route ${id}: path must start with /`);
  }
  if ((pool === undefined) === (redirect === undefined)) {
    throw invalid(`route ${id} needs either a pool or a redirect`);
  }
  if (pool !== undefined) checkId(`route ${id}: pool`, pool);
  if (redirect !== undefined) checkHostName(`route ${id}: redirect`, redirect);
  if (typeof htpasswd !== "string") throw invalid(`route ${id}: htpasswd must be a text`);
  checkInteger(`route ${id}: bodyBytesMax`, bodyBytesMax, [0, Number.MAX_SAFE_INTEGER]);
  checkInteger(`route ${id}: holdMs`, route.holdMs ?? 0, [0, HOLD_MS_MAX]);
  checkOneOf(`route ${id}: protocol`, route.protocol ?? "http", ["http", "h2c"]);
  checkOneOf(`route ${id}: sticky`, route.sticky ?? "cookie", ["cookie", "address"]);
  const { stripPrefix, allow, responseHeaders = {} } = route;
  if (stripPrefix !== undefined && !isPrefix(stripPrefix, path)) {
    throw invalid(`route ${id}: stripPrefix must be whole segments at the start of ${path}`);
  }
  if (allow !== undefined) checkSubnets(`route ${id}: allow`, allow);
  for (const [name, value] of Object.entries(responseHeaders)) {
    const isName = isToken(name) && isForwarded(name.toLowerCase());
    if (!isName || typeof value !== "string" || !/^[\t -~]*$/.test(value)) {
      throw invalid(
        `route ${id}: responseHeaders cannot set ${JSON.stringify(name)} to this value`,
      );
    }
  }
}

function isPrefix(prefix: string, path: string): boolean {
  return /^(?:\/[!-.0-~]+)+$/.test(prefix) && `${path}/`.startsWith(`${prefix}/`);
}

function checkSubnets(name: string, subnets: readonly string[]): void {
  try {
    toSubnetLists(subnets);
  } catch (error) {
    throw invalid(`${name} must be a list of addresses and subnets: ${messageOf(error)}`, error);
  }
}

export function checkCertificate({ id }: HostCertificate, isUsable: boolean): void {
  checkHostPattern("the id of a certificate", id);
  if (!isUsable) {
    throw invalid(`the certificate of ${id} or its key cannot be read, or they do not match`);
  }
}

/** Returns why the list cannot be used, or `undefined`. */
export function problemOfProxies(proxies: TrustedProxies): string | undefined {
  try {
    checkInteger("the number of subnets", proxies.subnets.length, [0, PROXY_SUBNETS_MAX]);
    checkOneOf("proxyProtocol", proxies.proxyProtocol ?? "optional", ["optional", "required"]);
    toSubnetLists(proxies.subnets);
    return undefined;
  } catch (error) {
    return `the trusted proxies are invalid: ${messageOf(error)}`;
  }
}

function checkHostPattern(name: string, host: string): void {
  checkId(name, host);
  checkHostName(name, host.replace(/^\*\./, ""));
}

function checkHostName(name: string, host: string): void {
  checkId(name, host);
  if (!/^[a-z\d_-]+(?:\.[a-z\d_-]+)*$/.test(host)) {
    throw invalid(`${name} must be a host name in lower case and punycode, not "${host}"`);
  }
}

function checkAddress(name: string, { host, port }: Address): void {
  checkId(`${name}: host`, host);
  checkInteger(`${name}: port`, port, [1, 65_535]);
}

function checkId(name: string, id: unknown): void {
  if (typeof id !== "string" || id === "" || id.length > ID_LENGTH_MAX) {
    throw invalid(`${name} must have 1 to ${ID_LENGTH_MAX} characters`);
  }
}

function checkOneOf<T>(name: string, value: T, allowed: readonly T[]): void {
  if (!allowed.includes(value)) {
    throw invalid(`${name} must be ${allowed.join(" or ")}, not ${String(value)}`);
  }
}

function checkHost(name: string, host: string): void {
  if (isIP(host) === 0) throw invalid(`${name} must be an IP address, not "${host}"`);
}

export function checkInteger(name: string, value: number, range: readonly [number, number]): void {
  const [min, max] = range;
  if (!Number.isInteger(value) || value < min || value > max) {
    throw invalid(`${name} must be an integer from ${min} to ${max}, not ${value}`);
  }
}

export function invalid(message: string, cause?: unknown): RelayError {
  return new RelayError("invalid-argument", message, { cause });
}
