// A prefix of Traefik matches characters, and that of a route matches whole segments. So this asks
// what becomes of `/admin.php` if a rule has `/admin`, and of `/admin` if a rule has `/admin/`.
import { closed, type Route } from "./outcome.ts";
import { hasProtection, type Router } from "./routers.ts";
import {
  isBelow,
  isPlainPath,
  type Rule,
  type Share,
  shareAt,
  shareOf,
  trimPath,
  valuesOf,
} from "./rule.ts";
import { type Remark, todo } from "./settings.ts";
import {
  checkPlainHttp,
  contestOfRoute,
  hasGuardsOf,
  hasLimitOf,
  outcomeAt,
  type Site,
} from "./site.ts";

/** Stands for any characters that continue the last segment. No plain path has it. */
const ALIKE = "*";

/**
 * Names each place where a route admits requests that Traefik refused. If Traefik kept them from
 * that route's service, the route is closed.
 * @param routes - Those of one host, each after its prefixes.
 */
export function checkBoundaries(site: Site, routes: readonly Route[]): Route[] {
  const probes = site.routers
    .flatMap(({ rule }) => valuesOf(rule, "pathprefix"))
    .filter(({ text }) => text !== "/" && isPlainPath(text))
    .map(({ text }) => (text.endsWith("/") ? trimPath(text) : text + ALIKE));
  const checked = routes.map((route) => {
    if (!isServing(route)) return route;
    const own = [...new Set(probes)].filter((probe) => routeAt(routes, probe) === route);
    return closed(route, ...own.flatMap((probe) => checkProbe(site, route, probe)));
  });
  for (const route of checked.filter(isServing)) {
    site.remarks.push(...checked.flatMap((other) => checkPair(checked, route, other) ?? []));
  }
  return checked;
}

/** Returns the reasons to close the route that gets `probe`, and adds other remarks to the site. */
function checkProbe(site: Site, route: Route, probe: string): Remark[] {
  const host = site.host.text;
  const share = (rule: Rule): Share => shareAt(rule, host, probe);
  const { winner, rivals, internal } = contestOfRoute(site, share);
  const path = probe.replace(ALIKE, "");
  const isAlike = path !== probe;
  const report = (router: Router | undefined, text: string): Remark =>
    todo(router?.label ?? { name: host + path, place: undefined }, text);
  site.remarks.push(...internal.map((router) => remarkOnInternal(router, route)));
  if (winner?.tls === false) checkPlainHttp(site, route.path.text, share, route);

  const refusal = isAlike
    ? `Traefik also refused requests to paths that only start alike, such as ${host}${path}.php, and ${route.service} would get them. If it has no such page to protect, replace PathPrefix(\`${path}\`) with (Path(\`${path}\`) || PathPrefix(\`${path}/\`))`
    : `the route also matches ${host}${path}, where Traefik refused requests. To admit them, remove the final slash from PathPrefix(\`${path}/\`)`;
  // The rule that has to change is the one that tells the probe from the route's other paths.
  const culprit = site.routers.find(
    ({ rule, tls }) => tls === site.tls && share(rule) !== shareOf(rule, host, route.path.text),
  );
  if (winner === undefined || winner.effects.redirectsToHttps === true) {
    // A rule that excludes a prefix protects it.
    if (isAlike) return [report(culprit, refusal)];
    site.remarks.push(report(culprit, refusal));
  }
  const reasons: Remark[] = [];
  for (const router of winner ? [winner, ...rivals] : rivals) {
    const verdict = judge(site, router, route);
    const remark = report(isAlike ? router : culprit, refusal);
    if (verdict === "exposed") reasons.push(remark);
    else if (verdict === "unlimited" && isAlike) site.remarks.push(remarkOnLimit(route, path));
    else if (verdict !== "refused") site.remarks.push(remark);
  }
  return reasons;
}

/**
 * What happens to the requests that `router` refuses, if `route` gets them. They are `exposed` if
 * they reach the service that the router protects.
 */
function judge(
  site: Site,
  router: Router,
  route: Route,
): "refused" | "unlimited" | "admitted" | "exposed" {
  const { backend, effects, owner } = router;
  const outcome = outcomeAt(site, router, route.path.text);
  const isUnprotected = outcome
    ? outcome.closedBy.length > 0 || !hasGuardsOf(route, outcome)
    : hasProtection(effects) ||
      (effects.redirects.length === 0 && effects.redirectsToHttps !== true);
  if (!isUnprotected) return !outcome || hasLimitOf(route, outcome) ? "refused" : "unlimited";
  // A router without any service is there to refuse requests.
  const service = "service" in backend ? backend.service : backend.needsEdit ? owner : undefined;
  return (service ?? route.service) === route.service ? "exposed" : "admitted";
}

/** Says how the requests of an open route can get around another route. */
function checkPair(routes: readonly Route[], open: Route, other: Route): Remark | undefined {
  if (open === other || "redirect" in other.keys) return undefined;
  const about = { name: other.host.text + other.path.text, place: undefined };
  if (!isProtected(other)) {
    // Nodes refuse such spellings only for a password or an allow list.
    return isBelow(other.path.text, open.path.text) && !hasLimitOf(open, other)
      ? remarkOnLimit(open, other.path.text)
      : undefined;
  }
  const [own, pages] = [pagesOf(open), pagesOf(other)];
  const isShared =
    open.service === other.service &&
    open.keys["port"] === other.keys["port"] &&
    isBelow(pages, own);
  const isReached =
    own === pages ? !isProtected(open) : routeAt(routes, (open.stripped ?? "") + pages) === open;
  return isShared && isReached
    ? todo(
        about,
        `with prefixes stripped, the route ${open.path.text} leads to the same pages, which Waggle refuses. Protect both, or strip less`,
      )
    : undefined;
}

function remarkOnLimit(open: Route, path: string): Remark {
  return todo(
    { name: open.host.text + path, place: undefined },
    `requests for paths such as /${path} get around its size limit. Add \`max_body\` to the route ${open.path.text} too`,
  );
}

/** Says that an application now gets the requests for a part of Traefik. */
export function remarkOnInternal({ label }: Router, { service }: Pick<Route, "service">): Remark {
  return todo(label, `this part of Traefik goes away, and ${service} now gets its requests`);
}

/** Whether some requests reach the tasks. */
function isServing({ keys, closedBy }: Route): boolean {
  return closedBy.length === 0 && !("redirect" in keys);
}

function isProtected({ password, keys, closedBy }: Route): boolean {
  return (password ?? keys["allow"]) !== undefined || closedBy.length > 0;
}

/** The path of a route, as its tasks see it. */
function pagesOf({ path, stripped = "" }: Route): string {
  return path.text.slice(stripped.length) || "/";
}

function routeAt(routes: readonly Route[], path: string): Route | undefined {
  return routes.findLast((route) => isBelow(path, route.path.text));
}
