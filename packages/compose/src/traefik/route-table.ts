// Traefik takes the matching router with the highest priority, and a node takes the route with the
// longest path. So this asks which router wins at each host and path that a rule names.
import { checkBoundaries } from "./boundaries.ts";
import { closed, isSame, type Outcome, outcomeOf, type Route } from "./outcome.ts";
import { isGuarded, type Router } from "./routers.ts";
import { isBelow, isPlainPath, type Literal, shareOf, trimPath, valuesOf } from "./rule.ts";
import { escaped, itemsOf, note, type Remark, todo } from "./settings.ts";

/** The routers that may match the requests to one host name. */
interface Site {
  readonly host: Literal;
  readonly routers: readonly Router[];
  readonly hosts: ReadonlyMap<string, Literal>;
  /** Collects the routers that get requests. */
  readonly reached: Set<Router>;
  readonly remarks: Remark[];
}

const INEXACT = "routes match only a host name and a path prefix";

/** Returns the routes that do what the routers do, and never admit more. */
export function buildRoutes(all: readonly Router[], remarks: Remark[]): Route[] {
  const hosts = byText(
    all.flatMap(({ rule }) =>
      valuesOf(rule, "host").map((host) => ({ ...host, text: host.text.toLowerCase() })),
    ),
  );
  const reached = new Set<Router>();
  const routes = [...hosts.values()].flatMap((host) => {
    const routers = all.filter(({ rule }) => shareOf(rule, host.text, undefined) !== "none");
    return routesOfSite({ host, routers, hosts, reached, remarks });
  });
  const labels = new Set([...reached].map(({ label }) => label));
  remarks.push(
    ...all.flatMap((router) => remarkOn(router, routes, labels.has(router.label)) ?? []),
  );
  return routes;
}

/** Says why a router has become no route. */
function remarkOn(
  router: Router,
  routes: readonly Route[],
  isReached: boolean,
): Remark | undefined {
  const { label, rule, backend, effects, tls } = router;
  const names = valuesOf(rule, "host").map(({ text }) => text.toLowerCase());
  const served = routes.filter(({ host }) => names.includes(host.text));
  if (effects.redirectsToHttps === true) {
    const isNeeded = served.length === 0 && names.length > 0 && router.owner !== undefined;
    return isNeeded ? todo(label, "redirects to HTTPS, where the host has no route") : undefined;
  }
  if (!("service" in backend)) {
    if (effects.redirects.length === 0) return backend;
    if (names.length > 0) return undefined;
  }
  if (names.length === 0) {
    return todo(label, "a route needs a host name. Add one with Host(`NAME`)");
  }
  if (isReached) return undefined;
  if (tls || served.some((route) => !route.tls)) {
    return note(label, "other routers get all its requests");
  }
  return served.some(({ service }) => "service" in backend && service === backend.service)
    ? note(label, "not needed: HTTP is redirected to HTTPS")
    : todo(label, "HTTP is now redirected to HTTPS, where another router gets these requests");
}

function routesOfSite(site: Site): Route[] {
  const { host, routers, remarks } = site;
  const paths = pathsOf(routers);
  const secure = routers.filter((router) => router.tls);
  const plain = routers.filter((router) => !router.tls);
  const matches = (some: readonly Router[], path: string): boolean =>
    some.some(({ rule }) => shareOf(rule, host.text, path) === "all");
  const tls = paths.some(({ text }) => matches(secure, text));
  const routes: Route[] = [];
  for (const path of paths) {
    const about = { name: host.text + path.text, place: routers[0]?.label.place };
    const parent = routes.findLast((route) => isBelow(path.text, route.path.text));
    // All routes of a host agree on TLS, so a path that had only HTTP moves to HTTPS.
    let outcome = decide(
      site,
      matches(secure, path.text) ? secure : [...secure, ...plain],
      path.text,
    );
    if (outcome === undefined && parent !== undefined) {
      outcome = closed(
        { ...parent, stripped: undefined },
        note(about, "Traefik sent these requests to no service of the project"),
      );
    }
    if (outcome === undefined) continue;
    if (isSame(outcome, parent)) {
      remarks.push(...outcome.remarks, ...outcome.closedBy);
      continue;
    }
    if (outcome.stripped !== undefined && !isBelow(path.text, outcome.stripped)) {
      outcome = closed(outcome, todo(about, "a route strips only whole segments of its path"));
    }
    routes.push({ ...outcome, host, path, tls });
  }
  const [first] = secure;
  if (first && tls && routes.length > 0 && /^(?:\*\.|[\d.]+$)/.test(host.text)) {
    const { label } =
      secure.find(({ rule }) => valuesOf(rule, "host").some(({ text }) => text === host.text)) ??
      first;
    remarks.push(
      todo(
        label,
        `${host.text} gets no automatic certificate, and so no route. Use a host name, or add a route with your own certificate`,
      ),
    );
    return [];
  }
  return checkBoundaries(routes, routers, remarks);
}

/** The outcome of the router that wins a path, with the guards of those that win a part of it. */
function decide(
  { host, hosts, reached, remarks }: Site,
  routers: readonly Router[],
  path: string,
): Outcome | undefined {
  const matching = routers.filter(({ rule }) => shareOf(rule, host.text, path) !== "none");
  const index = matching.findIndex(({ rule }) => shareOf(rule, host.text, path) === "all");
  const winner = matching[index];
  if (winner) reached.add(winner);
  let outcome = winner && outcomeOf(winner, host.text, path, hosts);
  for (const router of winner ? matching.slice(0, index) : matching) {
    const partial = outcomeOf(router, host.text, path, hosts);
    if (router.effects.redirectsToHttps === true) continue;
    reached.add(router);
    if (isSame(partial, outcome)) continue;
    const where = host.text + path;
    if (outcome === undefined || !isGuarded(router)) {
      remarks.push(todo(router.label, `${INEXACT}, so this router gets no route at ${where}`));
    } else if (
      winner &&
      !isGuarded(winner) &&
      partial &&
      isSame(
        { ...partial, password: undefined, keys: { ...partial.keys, allow: undefined } },
        outcome,
      )
    ) {
      remarks.push(todo(router.label, `${INEXACT}, so its protection now covers all of ${where}`));
      outcome = partial;
    } else {
      outcome = closed(
        outcome,
        todo(router.label, `${INEXACT}, and this router protects a part of ${where}`),
        ...(partial?.closedBy ?? []),
      );
    }
  }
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
