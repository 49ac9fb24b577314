import type { Balancer } from "../../forward/balancer.ts";
import type { Route, RouteStats } from "../../http-types.ts";
import { changedIds, type Model } from "../../model.ts";
import type { RelayChange } from "../../types.ts";
import { type LocalResponse, REFUSALS } from "../local-responses.ts";
import type { Capacity } from "../capacity.ts";
import type { Origin } from "../clients/client.ts";
import type { Exchange } from "../clients/exchange.ts";
import { type RawRequest, readRequest, type Request } from "../clients/request.ts";
import type { FailureLog } from "../failure-log.ts";
import { RouteCounters } from "../route-counters.ts";
import { Quota } from "../fair-share.ts";
import { UpstreamRequest } from "../targets/upstream-request.ts";
import { Compressors } from "../targets/compressors.ts";
import { ConnectionPool } from "../targets/connection-pool.ts";
import { HeldRequests } from "../targets/held-requests.ts";
import { Certificates } from "./certificates.ts";
import { isAllowed, isReported, originOf } from "./origin.ts";
import { PasswordProcess } from "./password-process.ts";
import { BasicAuthenticator } from "./passwords.ts";
import { RouteTable } from "./route-table.ts";

export interface RouterOptions {
  readonly model: Model;
  readonly balancer: Balancer;
  /** The command that starts a relay process, used here for password checks. */
  readonly command: readonly [string, ...string[]];
  readonly capacity: Capacity;
  readonly failures: FailureLog;
  /** Asks all clients to use another connection for their next request. */
  readonly closeClients: () => void;
  /** The port of a listener that serves this scheme. */
  readonly portOf: (scheme: Scheme) => number | undefined;
}

type Scheme = Origin["scheme"];

const DEFAULT_PORTS = { http: 80, https: 443 };
const CHALLENGE = /^\/\.well-known\/acme-challenge\/([\w-]{1,256})$/;
const HEALTH_PATH = "/.well-known/waggle/health";

/** Responds to each request, or passes it to a target. */
export class Router {
  readonly connections: ConnectionPool;
  readonly certificates: Certificates;
  healthChecksTotal = 0;
  readonly #held: HeldRequests;
  readonly #options: RouterOptions;
  readonly #table = new RouteTable();
  readonly #counters = new Map<string, RouteCounters>();
  readonly #passwords: BasicAuthenticator;
  readonly #requests: Quota;
  readonly #compressors: Compressors;

  constructor(options: RouterOptions) {
    this.#options = options;
    this.connections = new ConnectionPool(options.balancer, options.model.targets);
    this.certificates = new Certificates(options.model.certificates);
    this.#held = new HeldRequests(
      options.model.routes,
      options.balancer.pools,
      options.capacity.heldBytes,
    );
    this.#passwords = new BasicAuthenticator(new PasswordProcess(options.command));
    this.#requests = new Quota(options.capacity.requests, 2);
    this.#compressors = new Compressors(options.capacity.compressors);
  }

  get stats(): RouteStats[] {
    return [...this.#counters.values()];
  }

  /** Applies a change that the model and the balancer have already applied. */
  apply(change: RelayChange): void {
    for (const id of changedIds(change.targets)) this.connections.update(id);
    for (const id of changedIds(change.routes)) {
      const route = this.#options.model.routes.get(id);
      this.#table.update(id, route);
      if (route === undefined) this.#counters.delete(id);
      if (route?.htpasswd === undefined) this.#passwords.forget(id);
    }
    this.#held.update();
  }

  tick(): void {
    this.#held.tick();
    this.connections.tick();
  }

  handle(exchange: Exchange, raw: RawRequest): void {
    if (exchange.state !== "waiting") return;
    // Load balancers send health checks without a host name.
    if (pathOf(raw.target) === HEALTH_PATH) {
      // A node delays its shutdown once a load balancer polls its health check. A one-off probe
      // must not trigger that.
      if (raw.target !== `${HEALTH_PATH}?once`) this.healthChecksTotal++;
      exchange.respond(this.#health());
      return;
    }
    exchange.origin = originOf(exchange.client, raw.rawHeaders, this.#options.model.proxies);
    const request = readRequest(raw);
    const route = "status" in request ? request : this.#find(exchange, request);
    const counters = this.#countersOf("id" in route ? route.id : "");
    exchange.track(raw, counters, this.#options.failures);
    if ("status" in route) exchange.respond(route);
    else this.#serve(exchange, request as Request, route, counters);
  }

  #health(): LocalResponse {
    const { model, closeClients } = this.#options;
    // Close existing connections while draining, because a load balancer sends only new ones to
    // other hosts.
    if (model.isDraining) closeClients();
    else if (model.routes.size > 0) return { status: 200, text: "ok\n" };
    return { status: 503, text: model.isDraining ? "draining\n" : "no routes\n" };
  }

  /**
   * Whether this connection may carry requests for the host. A proxy uses its connections for all
   * names. A browser uses one for all names of the certificate.
   */
  #mayServeHost({ client, origin }: Exchange, host: string): boolean {
    const { serverName = "" } = client;
    if (serverName === "" || serverName === host || origin.isForwarded === true) return true;
    return this.#table.has(host) && this.certificates.covers(serverName, host);
  }

  #find(exchange: Exchange, { host, target }: Request): Route | LocalResponse {
    if (!this.#mayServeHost(exchange, host)) return REFUSALS.otherName;
    const { acmeThumbprint } = this.#options.model;
    const path = pathOf(target);
    const token = acmeThumbprint === "" ? undefined : CHALLENGE.exec(path)?.[1];
    if (token !== undefined && this.#table.answersChallenges(host)) {
      return { status: 200, text: `${token}.${acmeThumbprint}` };
    }
    const route = this.#table.find(host, path);
    return route === "unclear" ? REFUSALS.unclearPath : (route ?? REFUSALS.noRoute);
  }

  #serve(exchange: Exchange, request: Request, route: Route, counters: RouteCounters): void {
    const { network, scheme } = exchange.origin;
    const needsTls = scheme === "http" && route.tls !== false;
    // The redirect to HTTPS gets no fixed headers: RFC 6797 forbids HSTS over plain HTTP.
    if (!needsTls) exchange.fixedHeaders = route.responseHeaders;
    // A shared cache knows neither passwords nor allow lists, and may ignore the scheme.
    exchange.isPrivate =
      needsTls ||
      route.htpasswd !== undefined ||
      (route.allow !== undefined && isReported(exchange.origin, exchange.client));
    const verdict =
      (isAllowed(exchange.origin, route) ? undefined : REFUSALS.notAllowed) ??
      this.#redirectOf(exchange, request, route) ??
      (route.htpasswd === undefined
        ? undefined
        : this.#passwords.check(route, request.authorization ?? "", network));
    const proceed = (response: LocalResponse | undefined): void => {
      if (exchange.state !== "waiting") return;
      if (response !== undefined) exchange.respond(response);
      else if ((request.bodyBytes ?? 0) > (route.bodyBytesMax ?? Infinity)) {
        exchange.respond(REFUSALS.largeBody);
      } else if (!this.#requests.take(route.id, network)) exchange.respond(REFUSALS.busy);
      else {
        const onClose = (): void => this.#requests.release(route.id, network);
        const { connections } = this;
        new UpstreamRequest({
          exchange,
          request,
          route,
          connections,
          held: this.#held,
          backlogs: connections.balancer.backlogs,
          compressors: this.#compressors,
          counters,
          tallies: this.#options.failures.tallies,
          onClose,
        }).start();
      }
    };
    if (verdict instanceof Promise) void verdict.then(proceed);
    else proceed(verdict);
  }

  #redirectOf(exchange: Exchange, request: Request, route: Route): LocalResponse | undefined {
    const { host, target } = request;
    const isPlain = exchange.origin.scheme === "http";
    const { isForwarded = false } = exchange.origin;
    // Prevent a redirect loop: the destination of a wildcard redirect matches that wildcard if it
    // has no route of its own.
    if (route.redirect === host) return REFUSALS.noRoute;
    if (route.redirect !== undefined) {
      const next = this.#table.find(route.redirect, pathOf(target));
      const isTls = typeof next === "object" ? next.tls !== false : route.tls !== false;
      const scheme = isTls || (isForwarded && !isPlain) ? "https" : "http";
      const port = this.#table.has(route.redirect) ? this.#portText(scheme, exchange, request) : "";
      return redirect(`${scheme}://${route.redirect}${port}${target}`);
    }
    if (!isPlain || route.tls === false) return undefined;
    // A proxy has its own certificate.
    if (!isForwarded && this.certificates.contextOf(host) === undefined) {
      return REFUSALS.noCertificate;
    }
    return redirect(`https://${host}${this.#portText("https", exchange, request)}${target}`);
  }

  #portText(scheme: Scheme, { client, origin }: Exchange, { authority }: Request): string {
    const current = origin.scheme;
    const named = Number(/:(\d+)$/.exec(authority)?.[1] ?? DEFAULT_PORTS[current]);
    // The client used a default port that is not the listener's, so a NAT router in front maps the
    // ports. Omit the port then.
    const isMapped = named === DEFAULT_PORTS[current] && named !== client.socket.localPort;
    const port = scheme === current ? named : this.#options.portOf(scheme);
    return isMapped || port === undefined || port === DEFAULT_PORTS[scheme] ? "" : `:${port}`;
  }

  #countersOf(id: string): RouteCounters {
    return this.#counters.getOrInsertComputed(id, () => new RouteCounters(id));
  }
}

function pathOf(target: string): string {
  const end = target.indexOf("?");
  return end < 0 ? target : target.slice(0, end);
}

function redirect(location: string): LocalResponse {
  return { status: 308, text: "", field: ["location", location] };
}
