import { isDeepStrictEqual } from "node:util";
import type { Changes, HostCertificate, Listener, Route, TrustedProxies } from "@waggle/relay";
import type { RoutePorts, Site, SiteRoute } from "@waggle/swarm-state";
import { unlockRoute } from "@waggle/swarm-state/internal";
import { ChangeTracker } from "./change-tracker.ts";
import { idOf } from "./service-plan.ts";

export interface SitesOptions {
  /** The address on which the ports for routes listen. */
  readonly host: string;
  readonly routePorts: RoutePorts;
}

/** What has changed for the relay's HTTP proxy. */
export interface SiteChanges {
  readonly routes: Required<Changes<Route>>;
  readonly certificates: Required<Changes<HostCertificate>>;
  /** Empty if there is none, and `undefined` if it is as before. */
  readonly acmeThumbprint: string | undefined;
  /** `undefined` if they are as before. */
  readonly proxies: TrustedProxies | undefined;
}

const NO_PROXIES: TrustedProxies = { subnets: [] };

/** The id of an HTTP or HTTPS listener. Like all listener ids, it ends with `PROTOCOL/PORT`. */
export function routeListenerId(serves: keyof RoutePorts, ports: RoutePorts): string {
  return idOf(serves, { protocol: "tcp", port: ports[serves] });
}

/** The parts of a route's id. Metrics have them as labels. */
export function routeOfId(id: string): { readonly host: string; readonly path: string } {
  const at = id.includes("/") ? id.indexOf("/") : id.length;
  return { host: id.slice(0, at), path: id.slice(at) };
}

/**
 * Derives the routes, certificates and HTTP listeners of this node's relay from the sites. Does no
 * I/O.
 */
export class Sites {
  readonly #options: SitesOptions;
  readonly #hosts = { http: new Set<string>(), https: new Set<string>() };
  readonly #routes = new ChangeTracker<Route>();
  readonly #certificates = new ChangeTracker<HostCertificate>();
  #thumbprint = "";
  #takenThumbprint = "";
  #proxies = NO_PROXIES;
  #takenProxies = NO_PROXIES;

  constructor(options: SitesOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#hosts.http.size === 0;
  }

  /** `undefined` removes the site. */
  set(host: string, site: Site | undefined): void {
    const { routes = [], certificate, thumbprint = "", passesChallenges } = site ?? {};
    this.#routes.set(
      host,
      routes.map((route) => ({ ...routeOf(host, route), passesChallenges })),
    );
    this.#certificates.set(host, certificate ? [{ id: host, ...certificate }] : []);
    this.#hosts.http[site ? "add" : "delete"](host);
    this.#hosts.https[routes.some(({ tls }) => tls) ? "add" : "delete"](host);
    if (site === undefined && !this.isEmpty) return;
    this.#thumbprint = thumbprint;
    this.#proxies = site?.proxies ?? NO_PROXIES;
  }

  /**
   * The HTTP listeners. A port is open only while a route needs it, and no service publishes it.
   */
  listeners(isPublished: (port: number) => boolean): readonly Listener[] {
    const { host, routePorts } = this.#options;
    return (["http", "https"] as const)
      .filter((serves) => this.#hosts[serves].size > 0 && !isPublished(routePorts[serves]))
      .map((serves) => {
        const id = routeListenerId(serves, routePorts);
        return { id, protocol: "tcp", host, port: routePorts[serves], pool: "", serves };
      });
  }

  /** The changes since the last call. */
  take(): SiteChanges {
    const acmeThumbprint =
      this.#thumbprint === this.#takenThumbprint ? undefined : this.#thumbprint;
    this.#takenThumbprint = this.#thumbprint;
    const proxies = isDeepStrictEqual(this.#proxies, this.#takenProxies)
      ? undefined
      : this.#proxies;
    this.#takenProxies = this.#proxies;
    return {
      routes: this.#routes.take(),
      certificates: this.#certificates.take(),
      acmeThumbprint,
      proxies,
    };
  }
}

function routeOf(host: string, sent: SiteRoute): Route {
  const { serviceId, port, ...route } = unlockRoute(sent);
  const pool = port === undefined ? undefined : idOf(serviceId, { protocol: "tcp", port });
  return { ...route, id: host + route.path, host, pool };
}
