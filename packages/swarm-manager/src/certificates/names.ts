import { needsCertificate, routesOf, type View } from "@waggle/swarm-state";

/** Reserved by RFC 6761, RFC 6762, RFC 8375 and ICANN; `lan` by custom. A number at the end makes an IP address. */
const PRIVATE_END = /\.(localhost|local|internal|lan|home\.arpa|test|example|invalid|\d+)$/;

/** Whether no public authority serves the name: a reserved name, a single label, or an IP address. */
export function isPrivateName(host: string): boolean {
  return !host.includes(".") || PRIVATE_END.test(`.${host}`);
}

/** The names for which a service needs automatic certificates. */
export function hostsOf(service: Parameters<typeof routesOf>[0]): string[] {
  return routesOf(service)
    .filter(needsCertificate)
    .map(({ host }) => host);
}

/** Whether a route needs an automatic certificate for the name. */
export function isNeeded(view: View, host: string): boolean {
  for (const service of view.listBy("service", "host", host))
    if (hostsOf(service).includes(host)) return true;
  return false;
}

/** The names that have an automatic certificate, or need one. */
export function allHosts(view: View): Set<string> {
  const hosts = new Set(Array.from(view.list("certificate"), ({ name }) => name));
  for (const service of view.listBy("service", "host", "*"))
    for (const host of hostsOf(service)) hosts.add(host);
  return hosts;
}
