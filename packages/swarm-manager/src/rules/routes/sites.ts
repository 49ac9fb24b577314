import type { Change, Route, Service, Site, SiteRoute, View } from "@waggle/swarm-state";
import {
  certificateOf,
  clusterOf,
  groupBy,
  issuersOf,
  lockRoute,
  routesOf,
} from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import { isCertificateNeeded, isPrivateName } from "./certificate-names.ts";
import { expectsTask, holdMsOf, isWantedOrMoving } from "./hold.ts";
import { chainExpiryOf, ownCertificate, textOf } from "./secrets.ts";

/** A route with its service. */
export interface OwnedRoute {
  readonly route: Route;
  readonly service: Service;
}

/**
 * Caches routes by host name. A service can have hundreds of routes, and each host name reads its
 * own.
 */
const grouped = new WeakMap<readonly Route[], ReadonlyMap<string, readonly Route[]>>();

function byHost(routes: readonly Route[]): ReadonlyMap<string, readonly Route[]> {
  return grouped.getOrInsertComputed(routes, () => groupBy(routes, ({ host }) => host));
}

export function hasRoutes(view: View): boolean {
  return view.countBy("service", "host", "*") > 0;
}

/** All host names that have a route. */
export function routedHosts(view: View): ReadonlySet<string> {
  const services = [...view.listBy("service", "host", "*")];
  return new Set(services.flatMap((service) => routesOf(service).map(({ host }) => host)));
}

/**
 * The routes of a host name that are in effect. While a deployment moves a route, two services have
 * it. The older one keeps it, so a renamed service gets requests only when it is ready.
 */
export function routesOfHost(view: View, host: string): readonly OwnedRoute[] {
  const services = [...view.listBy("service", "host", host)].sort(
    (a, b) => a.createdAtMs - b.createdAtMs || (a.id < b.id ? -1 : 1),
  );
  const byPath = new Map<string, OwnedRoute>();
  for (const service of services) {
    for (const route of byHost(routesOf(service)).get(host) ?? []) {
      if (!byPath.has(route.path)) byPath.set(route.path, { route, service });
    }
  }
  return [...byPath.values()];
}

/**
 * The route whose own certificate the host name uses: the newest secret, so that any of its
 * services can renew it.
 */
function certifiedRoute(view: View, held: readonly OwnedRoute[]): Route | undefined {
  const ageOf = ({ certificate }: Route): number =>
    view.get("secret", certificate?.id ?? "")?.createdAtMs ?? 0;
  return held
    .map(({ route }) => route)
    .filter(({ certificate }) => certificate !== undefined)
    .sort((a, b) => ageOf(b) - ageOf(a))[0];
}

/** A user's own certificate. Its times are in Unix milliseconds. */
export interface OwnCertificate {
  readonly secretName: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The earliest expiry in its chain. */
  readonly chainNotAfterMs?: number | undefined;
}

/** The certificate from a secret that nodes present for a host name, if it has one. */
export function ownCertificateOf(view: View, host: string): OwnCertificate | undefined {
  const secret = certifiedRoute(view, routesOfHost(view, host))?.certificate;
  if (secret === undefined) return undefined;
  const { validFrom = "", validTo = "" } = ownCertificate(view, secret) ?? {};
  const [notBeforeMs, notAfterMs] = [Date.parse(validFrom) || 0, Date.parse(validTo) || 0];
  return {
    secretName: secret.name,
    notBeforeMs,
    notAfterMs,
    chainNotAfterMs: chainExpiryOf(view, secret),
  };
}

/**
 * What nodes get for a host name. Deeply frozen, so that it is encoded once. Undefined if the name
 * has no route.
 */
export function describeSite(view: View, host: string): Site | undefined {
  const held = routesOfHost(view, host);
  if (held.length === 0) return undefined;
  const routes = held.map(({ route, service }): SiteRoute => {
    const {
      host: _host,
      check: _check,
      certificate: _certificate,
      key: _key,
      password,
      allow,
      ...rest
    } = route;
    const htpasswd = password && textOf(view, password);
    const hold = route.port !== undefined && {
      holdMs: expectsTask(view, service) ? holdMsOf(route, service) : 0,
    };
    const sent = { ...rest, ...hold, serviceId: service.id, htpasswd };
    return Object.freeze(allow === undefined ? sent : lockRoute(sent, allow));
  });
  const own = certifiedRoute(view, held);
  const pair =
    own?.certificate && own.key
      ? { chain: textOf(view, own.certificate), key: textOf(view, own.key) }
      : certificateOf(view, host)?.issued;
  return Object.freeze({
    kind: "site",
    id: host,
    routes: Object.freeze(routes),
    certificate:
      pair && routes.some(({ tls }) => tls)
        ? Object.freeze({ chain: pair.chain, key: pair.key })
        : undefined,
    isIssued: (pair !== undefined && own === undefined) || undefined,
    thumbprint: issuersOf(view)?.acme?.thumbprint,
    proxies: clusterOf(view)?.spec.trustedProxies,
    passesChallenges: isPrivateName(host) || !isCertificateNeeded(view, host) || undefined,
  });
}

/** The host names whose sites a change may concern. Secrets never change their content. */
export function hostsOfChange(view: View, change: Change): Iterable<string> {
  const { object } = change;
  const before = change.type === "update" ? change.previous : undefined;
  if (object.kind === "certificate") return [object.name];
  if (object.kind === "issuers") {
    const isSame =
      before?.kind === "issuers" && before.acme?.thumbprint === object.acme?.thumbprint;
    return isSame ? [] : routedHosts(view);
  }
  if (object.kind === "cluster") {
    const proxies = before?.kind === "cluster" ? before.spec.trustedProxies : undefined;
    return deepEqual(proxies, object.spec.trustedProxies) ? [] : routedHosts(view);
  }
  if (object.kind === "task") {
    if ((before?.kind === "task" && isWantedOrMoving(before)) === isWantedOrMoving(object)) {
      return [];
    }
    return byHost(routesOf(view.get("service", object.serviceId) ?? {})).keys();
  }
  if (object.kind !== "service") return [];
  const [old, now] = [routesOf(before?.kind === "service" ? before : {}), routesOf(object)];
  const isSameGrace = before?.kind === "service" && graceOf(before) === graceOf(object);
  if (old === now && isSameGrace) return [];
  const [a, b] = [byHost(old), byHost(now)];
  return [...new Set([...a.keys(), ...b.keys()])].filter(
    (host) => !isSameGrace || !deepEqual(a.get(host), b.get(host)),
  );
}

function graceOf({ spec }: Service): number {
  return spec.task.container.stopGracePeriodMs;
}
