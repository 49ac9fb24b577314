// Finds newly exposed services. A forgotten override file can open a site or a database to
// all. Routes and ports can move between services, so this compares what a client reaches
// before and after a deployment.
import type { PortConfig, Route, Service, View } from "@waggle/swarm-state";
import { isProtected, routesOf, wildcardOf } from "@waggle/swarm-state/internal";
import { isLocal } from "../../../rules/routes/bypasses.ts";
import { type OwnedRoute, routesOfHost } from "../../../rules/routes/sites.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import type { Hazard } from "../api.ts";
import { portTexts, routeName } from "../spec-diff.ts";
import { mayBeSuccessor, type BeforeAndAfter } from "../successors.ts";
import type { TriedDeployment } from "./tried.ts";

const PROTECTIONS = [
  { field: "password", article: "a", name: "password" },
  { field: "allow", article: "an", name: "allow list" },
] as const;
type Protection = (typeof PROTECTIONS)[number];

const CHECK_FILES = "Check that no Compose file or variable is missing.";

/** Finds each address that loses its password, its allow list, its TLS, or its bind to loopback. */
export function exposureHazards({ views, request: { name } }: TriedDeployment): Hazard[] {
  const [old, next] = [deployedServices(views.before, name), deployedServices(views.after, name)];
  const [before, after] = [heldRoutes(old), heldRoutes(next)];
  const hosts = new Set([...before, ...after].map(({ route }) => route.host));
  return [
    ...[...hosts].flatMap((host) => hostLosses(views, host)),
    ...movedRouteLosses(views, before, after),
    ...old
      .flatMap((service) => portLosses(views, service, next))
      .map((text) => ({ code: "port-opened", message: `${text} ${CHECK_FILES}` })),
  ];
}

function opened(text: string): Hazard {
  return { code: "route-opened", message: `${text} ${CHECK_FILES}` };
}

function tlsLost(text: string): Hazard {
  return { code: "tls-lost", message: `${text} To keep TLS, remove \`tls: false\`.` };
}

function heldRoutes(services: readonly Service[]): OwnedRoute[] {
  return services.flatMap((service) => routesOf(service).map((route) => ({ service, route })));
}

/** The routes of all stacks that serve a host name, the longest path first. */
function siteOf(view: View, host: string): Route[] {
  const own = routesOfHost(view, host);
  return (own.length > 0 ? own : routesOfHost(view, wildcardOf(host)))
    .map(({ route }) => route)
    .sort((a, b) => b.path.length - a.path.length);
}

function routeAt(site: readonly Route[], wanted: string): Route | undefined {
  return site.find(({ path }) => path === "/" || `${wanted}/`.startsWith(`${path}/`));
}

/** Whether `next` leads to tasks without a protection that `old` has. */
function loses(old: Route | undefined, next: Route, { field }: Protection): boolean {
  return old?.[field] !== undefined && next[field] === undefined && next.redirect === undefined;
}

function hostLosses({ before, after }: BeforeAndAfter, host: string): Hazard[] {
  const [old, next] = [siteOf(before, host), siteOf(after, host)];
  const losses: Hazard[] = [];
  if (old.some(({ tls }) => tls) && next.some(({ tls }) => !tls)) {
    losses.push(tlsLost(`${host} loses TLS. Its requests would travel unencrypted.`));
  }
  if (!old.some(isProtected)) return losses;
  for (const path of new Set([...old, ...next].map((route) => route.path))) {
    const route = routeAt(next, path);
    if (route === undefined) continue;
    const lost = PROTECTIONS.filter((each) => loses(routeAt(old, path), route, each));
    if (lost.length === 0) continue;
    const name = routeName({ host, path });
    const viaRoute = name === routeName(route) ? "" : `, through the route ${routeName(route)}`;
    const what = lost.map((protection) => protection.name).join(" and its ");
    losses.push(
      opened(`${name} loses its ${what}. It would be open to ${audienceOf(route)}${viaRoute}.`),
    );
  }
  return losses;
}

function audienceOf({ password, allow }: Route): string {
  if (password !== undefined) return "everyone who has the password";
  return allow === undefined ? "everyone" : "everyone on its allow list";
}

/**
 * Finds the protection lost by routes that lead to the same tasks under another host name or path.
 */
function movedRouteLosses(
  views: BeforeAndAfter,
  before: readonly OwnedRoute[],
  after: readonly OwnedRoute[],
): Hazard[] {
  const added = without(after, before);
  return without(before, after).flatMap(({ route: old, service }) => {
    const successors = added
      .filter(
        (next) => next.route.port === old.port && mayBeSuccessor(views, service, next.service),
      )
      .map(({ route }) => route)
      .filter(({ host, path }) => host === old.host || path === old.path);
    const plain = successors.find(({ tls, host }) => old.tls && !tls && host !== old.host);
    const text = (next: Route | undefined, what: string): string[] =>
      next
        ? [
            `The removed route ${routeName(old)} has ${what}, but the new route ${routeName(next)} has none.`,
          ]
        : [];
    const unprotected = PROTECTIONS.flatMap((each) => {
      const open = successors.find((next) => loses(old, next, each));
      return text(open, `${each.article} ${each.name}`);
    });
    return [...unprotected.map(opened), ...text(plain, "TLS").map(tlsLost)];
  });
}

/** Returns `all` without `others`, and without redirects. */
function without(all: readonly OwnedRoute[], others: readonly OwnedRoute[]): OwnedRoute[] {
  const serves = ({ route }: OwnedRoute): boolean => route.redirect === undefined;
  const names = new Set(others.filter(serves).map(({ route }) => routeName(route)));
  return all.filter(serves).filter(({ route }) => !names.has(routeName(route)));
}

function portLosses(views: BeforeAndAfter, old: Service, services: readonly Service[]): string[] {
  const local = portsOf(old).filter(isLocal);
  if (local.length === 0) return [];
  const outer = ({ publishedPort, protocol }: PortConfig) => `${publishedPort}/${protocol}`;
  const inner = ({ targetPort, protocol }: PortConfig) => `${targetPort}/${protocol}`;
  const numbers = new Set(local.filter(({ publishedPort }) => publishedPort > 0).map(outer));
  const targets = new Set(local.map(inner));
  return services.flatMap((next) => {
    const { name, task } = next.spec;
    const isSuccessor = mayBeSuccessor(views, old, next);
    if (isSuccessor && task.container.engineNetwork === "host" && portsOf(next).length === 0) {
      return `${name} moves to the host's network, so it loses the bind to loopback of ${portTexts(local).join(", ")}. Other machines may be able to connect.`;
    }
    const earlier = portsOf(isSuccessor ? old : views.before.byName("service", name));
    const open = new Set(earlier.filter((port) => !isLocal(port)).map(inner));
    const exposed = portsOf(next)
      .filter((port) => !isLocal(port) && !open.has(inner(port)))
      .filter((port) => numbers.has(outer(port)) || (isSuccessor && targets.has(inner(port))));
    return portTexts(exposed).map(
      (port) =>
        `Port ${port} of ${name} loses its bind to loopback. Other machines would be able to connect.`,
    );
  });
}

function portsOf(service: Service | undefined): readonly PortConfig[] {
  return service?.spec.endpoint?.ports ?? [];
}
