import type { Route, Service, View } from "@waggle/swarm-state";
import { needsCertificate, routesOf } from "@waggle/swarm-state/internal";

/**
 * Private domain suffixes, reserved by RFC 6761, RFC 6762, RFC 8375 and ICANN; `lan` by custom. A
 * number at the end makes an IP address.
 */
const PRIVATE_END = /\.(localhost|local|internal|lan|home\.arpa|test|example|invalid|\d+)$/;

/**
 * Whether no public authority serves the name: a reserved name, a single label, or an IP address.
 */
export function isPrivateName(host: string): boolean {
  return !host.includes(".") || PRIVATE_END.test(`.${host}`);
}

/**
 * Caches the host names of a service's routes. There can be a thousand, and each name looks them
 * up.
 */
const hostsOfRoutes = new WeakMap<readonly Route[], ReadonlySet<string>>();

/** The names for which a service needs automatic certificates. */
export function certificateHostsOf(service: Service): ReadonlySet<string> {
  const routes = routesOf(service);
  const hosts =
    hostsOfRoutes.get(routes) ?? new Set(routes.filter(needsCertificate).map(({ host }) => host));
  hostsOfRoutes.set(routes, hosts);
  return hosts;
}

/** Whether a route needs an automatic certificate for the name. */
export function isCertificateNeeded(view: View, host: string): boolean {
  for (const service of view.listBy("service", "host", host)) {
    if (certificateHostsOf(service).has(host)) return true;
  }
  return false;
}

/** The names that have an automatic certificate, or need one. */
export function allHosts(view: View): Set<string> {
  const hosts = new Set(Array.from(view.list("certificate"), ({ name }) => name));
  for (const service of view.listBy("service", "host", "*")) {
    for (const host of certificateHostsOf(service)) hosts.add(host);
  }
  return hosts;
}
