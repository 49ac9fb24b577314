import type { Route } from "../../http-types.ts";
import { withoutPrefix } from "../without-prefix.ts";
import { isUnsafe, canonicalSegments, possibleInterpretations, strictSegments } from "./paths.ts";

/** The routes with one prefix, and those below it by their next segment. */
interface Branch {
  readonly routes: Route[];
  readonly below: Map<string, Branch>;
}

interface Trees {
  readonly strict: Branch;
  /** The routes with a password or an allow list, by the lenient interpretation of their paths. */
  readonly guarded: Branch;
  /** The same routes for each pool, by the paths that its targets see. */
  readonly guardedInPool: Map<string | undefined, Branch>;
}

interface Site {
  readonly routes: Map<string, Route>;
  /** Built at the first request after a change. */
  trees: Trees | undefined;
}

/** The wildcard that stands for a host name, such as `*.example.com` for `shop.example.com`. */
export function wildcardOf(host: string): string {
  return host.replace(/^[^.]+(?=\.)/, "*");
}

/**
 * Finds the route of a host name and a path. A name with routes of its own uses no route of its
 * wildcard.
 */
export class RouteTable {
  readonly #sites = new Map<string, Site>();
  readonly #hostOfRoute = new Map<string, string>();

  /** Adds, updates or removes a route. `route` is `undefined` if it was removed. */
  update(id: string, route: Route | undefined): void {
    const formerHost = this.#hostOfRoute.get(id) ?? "";
    const former = this.#sites.get(formerHost);
    this.#hostOfRoute.delete(id);
    if (former !== undefined) {
      former.routes.delete(id);
      former.trees = undefined;
      if (former.routes.size === 0) this.#sites.delete(formerHost);
    }
    if (route === undefined) return;
    const routes = this.#sites.get(route.host)?.routes ?? new Map<string, Route>();
    this.#sites.set(route.host, { routes: routes.set(id, route), trees: undefined });
    this.#hostOfRoute.set(id, route.host);
  }

  has(host: string): boolean {
    return this.#siteOf(host) !== undefined;
  }

  /** Whether the relay itself answers the challenge `http-01` for exactly this name. */
  answersChallenges(host: string): boolean {
    const routes = [...(this.#sites.get(host)?.routes.values() ?? [])];
    return routes.some(({ passesChallenges }) => passesChallenges !== true);
  }

  /**
   * The route with the longest prefix. `unclear` if a server could read the path as that of another
   * route with a password or an allow list.
   */
  find(host: string, path: string): Route | "unclear" | undefined {
    const site = this.#siteOf(host);
    if (site === undefined) return undefined;
    if (isUnsafe(path)) return "unclear";
    const trees = (site.trees ??= treesOf(site.routes.values()));
    if (trees.strict.below.size === 0) return trees.strict.routes[0];
    const branches = branchesOn(trees.strict, strictSegments(path));
    const route = branches.findLast(({ routes }) => routes.length > 0)?.routes[0];
    if (route === undefined || trees.guarded.below.size === 0) return route;
    const passed = branches.flatMap(({ routes }) => routes);
    return mayBypassGuard(trees, passed, route, path) ? "unclear" : route;
  }

  #siteOf(host: string): Site | undefined {
    return this.#sites.get(host) ?? this.#sites.get(wildcardOf(host));
  }
}

/**
 * Whether a target of the route might read the path as that of a guarded route which the request
 * has not `passed`.
 */
function mayBypassGuard(
  trees: Trees,
  passed: readonly Route[],
  route: Route,
  path: string,
): boolean {
  const { stripPrefix, pool } = route;
  const whole = possibleInterpretations(path);
  const seen = stripPrefix ? possibleInterpretations(withoutPrefix(path, stripPrefix)) : whole;
  if (!whole || !seen || [...whole, ...seen].some((each) => each.includes(".."))) return true;
  // A stripped path has further readings: `/api//x/admin` becomes `//x/admin`.
  const restored = stripPrefix ? seen.map((rest) => [...segmentsOf(stripPrefix), ...rest]) : [];
  const guards = [...whole, ...restored].flatMap((each) => routesOn(trees.guarded, each));
  if (guards.some((guard) => !passed.includes(guard))) return true;
  // With stripped prefixes, two routes can lead to the same pages. The more specific one decides.
  const inPool = trees.guardedInPool.get(pool);
  if (inPool === undefined) return false;
  const depth = segmentsSeenBy(route).length;
  return seen.some((each) => routesOn(inPool, each, depth + 1).length > 0);
}

function segmentsOf(path: string): string[] {
  return canonicalSegments(Buffer.from(path).toString("latin1"));
}

/** The path of a route, as its targets see it. */
function segmentsSeenBy({ path = "/", stripPrefix }: Route): string[] {
  return segmentsOf(withoutPrefix(path, stripPrefix));
}

function treesOf(routes: Iterable<Route>): Trees {
  const trees: Trees = { strict: newBranch(), guarded: newBranch(), guardedInPool: new Map() };
  for (const route of [...routes].sort((a, b) => (a.id < b.id ? -1 : 1))) {
    const path = Buffer.from(route.path ?? "/").toString("latin1");
    const segments = strictSegments(path).filter((segment) => segment !== "");
    insert(trees.strict, segments, route);
    if (route.htpasswd === undefined && route.allow === undefined) continue;
    insert(trees.guarded, canonicalSegments(path), route);
    const inPool = trees.guardedInPool.getOrInsertComputed(route.pool, () => newBranch());
    insert(inPool, segmentsSeenBy(route), route);
  }
  return trees;
}

function newBranch(): Branch {
  return { routes: [], below: new Map() };
}

function insert(root: Branch, segments: readonly string[], route: Route): void {
  let branch = root;
  for (const segment of segments) {
    const next = branch.below.getOrInsertComputed(segment, () => newBranch());
    branch = next;
  }
  branch.routes.push(route);
}

/** The root, and the branches of all prefixes of the path. */
function branchesOn(root: Branch, segments: readonly string[]): Branch[] {
  const branches = [root];
  for (const segment of segments) {
    const next = branches.at(-1)?.below.get(segment);
    if (next === undefined) break;
    branches.push(next);
  }
  return branches;
}

/** The routes of all prefixes of the path that have at least `depthMin` segments. */
function routesOn(root: Branch, segments: readonly string[], depthMin = 0): Route[] {
  return branchesOn(root, segments)
    .slice(depthMin)
    .flatMap(({ routes }) => routes);
}
