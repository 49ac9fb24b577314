import type { Route, RouteSecret, Service, ServiceSpec, View } from "@waggle/swarm-state";
import {
  readRouteLabels,
  routesOf,
  type RouteSpec,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { ROUTES_MAX, ROUTES_PER_HOST_MAX } from "../limits.ts";

/** The routes in the labels of a spec. @throws ControlError `invalid-argument` */
export function routeSpecsOf({ labels, endpoint }: ServiceSpec): readonly RouteSpec[] {
  const { routes, problem } = readRouteLabels(labels);
  if (problem !== undefined) throw invalid(problem);
  if (endpoint?.mode === "dnsrr" && routes.some(({ port }) => port !== undefined)) {
    throw invalid("a route needs the endpoint mode vip, as a port in mode ingress does");
  }
  return routes;
}

/** The routes of a spec with the ids of their secrets. @throws ControlError `invalid-argument` */
export function resolveRoutes(view: View, spec: ServiceSpec): readonly Route[] {
  const find = (name: string | undefined): RouteSecret | undefined => {
    if (name === undefined) return undefined;
    const secret = view.byName("secret", name);
    if (secret?.spec.name === name) return { id: secret.id, name };
    const inStack = `${spec.labels[STACK_LABEL]}_${name}`;
    const hint = view.byName("secret", inStack) ? `. A label needs its full name, ${inStack}` : "";
    throw invalid(`secret of a route not found: ${name}${hint}`);
  };
  return routeSpecsOf(spec).map((route) => ({
    ...route,
    password: find(route.password),
    certificate: find(route.certificate),
    key: find(route.key),
  }));
}

/** A route, and the name of its service. */
type Claim = readonly [route: Route | RouteSpec, service: string];

/**
 * Checks that the routes of these specs fit together.
 * @throws ControlError `invalid-argument`, `already-exists`
 */
export function validateRoutesFit(specs: readonly ServiceSpec[]): void {
  const byHost = new Map<string, Claim[]>();
  for (const spec of specs) {
    for (const route of routeSpecsOf(spec)) {
      const others = byHost.get(route.host) ?? [];
      refuseConflict(route, others);
      byHost.set(route.host, [...others, [route, spec.name]]);
    }
  }
}

/** Whose routes {@link validateRoutesFree} checks. */
export interface RouteOwner {
  readonly serviceId: string;
  /** The stack that is being deployed. Its services may conflict until all of them are written. */
  readonly stack?: string | undefined;
}

/** The other services that have a route for the host name, or with `*` any route. */
export function otherRoutedServices(
  view: View,
  host: string,
  { serviceId, stack }: RouteOwner,
): Service[] {
  return [...view.listBy("service", "host", host)].filter(
    ({ id, spec }) =>
      id !== serviceId && (stack === undefined || spec.labels[STACK_LABEL] !== stack),
  );
}

/** The routes that the service does not have yet. */
export function addedRoutes(view: View, routes: readonly Route[], id: string): readonly Route[] {
  const before = routesOf(view.get("service", id) ?? {});
  const known = new Map(before.map((route) => [route.host + route.path, route]));
  return routes.filter((route) => !deepEqual(route, known.get(route.host + route.path)));
}

/**
 * Checks new and changed routes against those of other services. Call it in the transaction that
 * writes the service.
 * @throws ControlError `already-exists`, `invalid-argument`, `failed-precondition`
 */
export function validateRoutesFree(view: View, routes: readonly Route[], owner: RouteOwner): void {
  const added = addedRoutes(view, routes, owner.serviceId);
  if (added.length === 0) return;
  for (const route of added) {
    const claims = otherRoutedServices(view, route.host, owner).flatMap((service) =>
      routesOf(service)
        .filter(({ host }) => host === route.host)
        .map((other): Claim => [other, service.spec.name]),
    );
    refuseConflict(route, claims);
  }
  const others = otherRoutedServices(view, "*", { serviceId: owner.serviceId });
  if (others.reduce((sum, each) => sum + routesOf(each).length, routes.length) > ROUTES_MAX) {
    throw precondition(`a swarm can have ${ROUTES_MAX} routes. Nothing was changed.`);
  }
}

function refuseConflict(route: Route | RouteSpec, claims: readonly Claim[]): void {
  const { host, path, tls, certificate } = route;
  if (claims.length >= ROUTES_PER_HOST_MAX) {
    throw invalid(
      `a host name can have ${ROUTES_PER_HOST_MAX} routes, and ${host} would have more`,
    );
  }
  for (const [other, service] of claims) {
    if (other.path === path) {
      throw new ControlError(
        "already-exists",
        `service ${service} already has the route ${host}${path}: remove it there, or use another name or path`,
      );
    }
    const its = `the route ${host}${other.path} of service ${service}`;
    if (other.tls !== tls) {
      throw invalid(`all routes of a host name need the same tls, and ${its} has ${other.tls}`);
    }
    if ((other.certificate === undefined) !== (certificate === undefined)) {
      throw invalid(
        `all routes of a host name need an own certificate, or none of them, and ${its} has ${other.certificate ? "one" : "none"}`,
      );
    }
  }
}
