// Traefik takes the matching router with the highest priority, and a node takes the route with the
// longest path. So this asks which router wins at each host and path that a rule names.
import { checkBoundaries, remarkOnInternal } from "./boundaries.ts";
import { closed, isSame, type Outcome, type Route } from "./outcome.ts";
import { hasProtection, isGuarded, type Router } from "./routers.ts";
import {
  hostsOf,
  isBelow,
  isPlainPath,
  type Literal,
  type Rule,
  type Share,
  shareOf,
  trimPath,
  valuesOf,
} from "./rule.ts";
import { escaped, itemsOf, note, type Remark, todo } from "./settings.ts";
import { checkPlainHttp, contestOf, contestOfRoute, outcomeAt, type Site } from "./site.ts";

const INEXACT = "routes match only a host name and a path prefix";
const HOST_NAME = /^(?:\*\.)?[\w-]+(?:\.[\w-]+)*$/;

/** Returns the routes that do what the routers do, and never admit more. */
export function buildRoutes(all: readonly Router[], remarks: Remark[]): Route[] {
  const valid = all.filter(({ mistake }) => mistake === undefined);
  const ignored = all.filter(({ mistake }) => mistake !== undefined);
  const hosts = byText(
    valid
      .flatMap(({ rule, isInternal }) => (isInternal ? [] : hostsOf(rule)))
      .filter(({ text }) => HOST_NAME.test(text)),
  );
  const reached = new Set<Router>();
  const sites = [...hosts.values()].map((host): Site => {
    const routers = valid.filter(({ rule }) => shareOf(rule, host.text, undefined) !== "none");
    const paths = pathsOf(routers);
    const tls = paths.some(
      ({ text }) => contestOf({ routers }, true, (rule) => shareOf(rule, host.text, text)).winner,
    );
    return { host, routers, paths, tls, hosts, reached, remarks };
  });
  const routes = sites.flatMap(routesOfSite);
  const labels = new Set([...reached].map(({ label }) => label));
  for (const router of valid) {
    const remark = router.effects.redirectsToHttps
      ? remarkOnRedirect(router, routes, ignored)
      : remarkOn(router, routes, labels.has(router.label));
    if (remark) remarks.push(remark);
  }
  const unserved = sites.filter(({ host }) => !routes.some((route) => route.host === host));
  return routes.map((route) => closed(route, ...strayGuardsOf(route, ignored, unserved)));
}

/** The protections that belong to no route, but may be meant for the requests of this one. */
function strayGuardsOf(
  { host: { text: host } }: Route,
  ignored: readonly Router[],
  unserved: readonly Site[],
): Remark[] {
  const mistakes = ignored
    .filter(({ effects, isInternal }) => hasProtection(effects) && !isInternal)
    .filter((router) => mayName(router, host))
    .flatMap(({ mistake }) => mistake ?? []);
  const uncovered = unserved
    .filter((site) => site.host.text.replace(/^[^.]+/, "*") === host)
    .map((site) =>
      todo({ name: site.host.text, place: undefined }, `has no route, so ${host} would serve it`),
    );
  return [...mistakes, ...uncovered];
}

/** Whether a rule, which need not be readable, may be meant for a host name. */
function mayName({ label }: Router, host: string): boolean {
  const words = label.value.toLowerCase().split(/[^\w.*-]+/);
  return words.includes(host) || !words.includes("host");
}

/** Says so if a redirect to HTTPS leads nowhere, unless a rule that cannot be read explains it. */
function remarkOnRedirect(
  { label, rule, owner }: Router,
  routes: readonly Route[],
  ignored: readonly Router[],
): Remark | undefined {
  const isLost = ({ text }: Literal): boolean =>
    !routes.some(({ host, tls }) => tls && host.text === text) &&
    !ignored.some((router) => mayName(router, text));
  const names = hostsOf(rule);
  return owner !== undefined && names.length > 0 && names.every(isLost)
    ? todo(label, "redirects to HTTPS, where the host has no route")
    : undefined;
}

/** Says why a router has become no route, or not for all its host names. */
function remarkOn(
  { label, rule, backend, effects, tls, isInternal }: Router,
  routes: readonly Route[],
  isReached: boolean,
): Remark | undefined {
  if (isInternal) return note(label, "this part of Traefik goes away with it");
  const names = hostsOf(rule).map(({ text }) => text);
  if (!("service" in backend)) {
    if (effects.redirects.length === 0) return backend;
    if (names.length > 0) return undefined;
  }
  if (names.length === 0) {
    return todo(label, "a route needs a host name. Add one with Host(`NAME`)");
  }
  const invalid = names.find((name) => !HOST_NAME.test(name));
  if (invalid !== undefined) {
    return todo(label, `${invalid} gets no route. Write a host name in ASCII, without a port`);
  }
  if (shareOf(rule, "", undefined) !== "none") {
    return todo(label, "it also matches hosts that it does not name. Add each with Host(`NAME`)");
  }
  if (isReached) return undefined;
  return !tls && routes.some((route) => route.tls && names.includes(route.host.text))
    ? note(label, "not needed: HTTP is redirected to HTTPS")
    : note(label, "other routers get all its requests");
}

function routesOfSite(site: Site): Route[] {
  const { host, routers, paths, tls, remarks } = site;
  const routes: Route[] = [];
  for (const path of paths) {
    const about = { name: host.text + path.text, place: routers[0]?.label.place };
    const parent = routes.findLast((route) => isBelow(path.text, route.path.text));
    let outcome = decide(site, path.text);
    if (outcome === undefined && parent !== undefined) {
      outcome = closed(
        parent,
        note(about, "Traefik sent these requests to no service of the project"),
      );
    }
    if (outcome === undefined) continue;
    if (isSame(outcome, parent)) {
      remarks.push(...outcome.remarks, ...outcome.closedBy);
      continue;
    }
    if (outcome.stripped !== undefined && !isBelow(path.text, outcome.stripped)) {
      outcome = closed(
        { ...outcome, stripped: undefined },
        todo(about, "a route strips only whole segments of its path"),
      );
    }
    routes.push({ ...outcome, host, path, tls });
  }
  const secure = routers.filter((router) => router.tls);
  const [first] = secure;
  if (first && tls && routes.length > 0 && /^(?:\*\.|[\d.]+$)/.test(host.text)) {
    const { label } =
      secure.find(({ rule }) => hostsOf(rule).some(({ text }) => text === host.text)) ?? first;
    remarks.push(
      todo(
        label,
        `${host.text} gets no automatic certificate, and so no route. Use a host name, or add a route with your own certificate`,
      ),
    );
    return [];
  }
  return checkBoundaries(site, routes);
}

/** The outcome of the router that wins a path, with the guards of those that win a part of it. */
function decide(site: Site, path: string): Outcome | undefined {
  const { host, reached, remarks } = site;
  const where = host.text + path;
  const share = (rule: Rule): Share => shareOf(rule, host.text, path);
  const { winner, rivals, internal } = contestOfRoute(site, share);
  const inexact = (router: Router): string =>
    share(router.rule) === "all"
      ? `its priority equals that of ${winner?.label.name}, and Traefik takes either`
      : INEXACT;
  const noRoute = (router: Router): Remark =>
    todo(router.label, `${inexact(router)}, so this router gets no route at ${where}`);
  if (winner) reached.add(winner);
  let outcome = winner && outcomeAt(site, winner, path);
  if (outcome === undefined && winner?.tls === site.tls && winner.effects.redirects.length > 0) {
    remarks.push(todo(winner.label, `neither its redirect nor a service gets a route at ${where}`));
  }
  checkPlainHttp(site, path, share, outcome);
  for (const router of site.tls ? [] : contestOf(site, true, share).rivals) {
    reached.add(router);
    remarks.push(noRoute(router));
  }
  for (const router of rivals) {
    const partial = outcomeAt(site, router, path);
    reached.add(router);
    if (isSame(partial, outcome)) continue;
    if (outcome === undefined || !isGuarded(router)) remarks.push(noRoute(router));
    else if (
      winner &&
      !isGuarded(winner) &&
      partial &&
      isSame(
        { ...partial, password: undefined, keys: { ...partial.keys, allow: undefined } },
        outcome,
      )
    ) {
      const text = `${inexact(router)}, so its protection now covers all of ${where}`;
      remarks.push(todo(router.label, text));
      outcome = partial;
    } else {
      outcome = closed(
        outcome,
        todo(router.label, `${inexact(router)}, and this router protects a part of ${where}`),
        ...(partial?.closedBy ?? []),
      );
    }
  }
  for (const router of internal) if (outcome) remarks.push(remarkOnInternal(router, outcome));
  return outcome;
}

/** The paths at which the winner may change. A path comes after its prefixes. */
function pathsOf(routers: readonly Router[]): Literal[] {
  const paths = routers
    .flatMap(({ rule, effects }) => [
      ...valuesOf(rule, "pathprefix", "path"),
      ...itemsOf(effects.strip).map((text) => ({ text, written: escaped(text) })),
    ])
    .filter(({ text }) => isPlainPath(text))
    .map(({ text, written }) => ({ text: trimPath(text), written: trimPath(written) }));
  return [...byText([{ text: "/", written: "/" }, ...paths]).values()].sort(
    (a, b) => a.text.length - b.text.length,
  );
}

/** Of equal texts, the first counts. */
function byText(literals: readonly Literal[]): Map<string, Literal> {
  const found = new Map<string, Literal>();
  for (const literal of literals) if (!found.has(literal.text)) found.set(literal.text, literal);
  return found;
}
