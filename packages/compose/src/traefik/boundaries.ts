// A prefix of Traefik matches characters, and that of a route matches whole segments. That matters
// where two routes reach the same service with different protections.
import { closed, type Route } from "./outcome.ts";
import { isGuarded, type Router } from "./routers.ts";
import { isBelow, valuesOf } from "./rule.ts";
import { type Remark, todo } from "./settings.ts";

/**
 * Names the paths that lose a protection. If that protection has closed its own route, the route
 * that would get these paths is closed too.
 * @param routes - Those of one host, each after its prefixes.
 */
export function checkBoundaries(
  routes: readonly Route[],
  routers: readonly Router[],
  remarks: Remark[],
): Route[] {
  const reasons = new Map<Route, Remark>();
  for (const inner of routes) {
    const path = inner.path.text;
    const outer = routes.findLast((each) => each !== inner && isBelow(path, each.path.text));
    if (outer?.service !== inner.service || guardOf(outer) === guardOf(inner)) continue;
    const withPrefix = (prefix: string): Router[] =>
      routers.filter(({ rule }) =>
        valuesOf(rule, "pathprefix").some(({ text }) => text === prefix),
      );
    const address = inner.host.text + path;
    const [narrower] = withPrefix(`${path}/`);
    if (narrower && guardOf(outer) !== undefined && isOpenToSome(inner)) {
      remarks.push(
        todo(
          narrower.label,
          `the route also matches ${address}, which loses the protection of ${outer.path.text}`,
        ),
      );
    }
    const guard = withPrefix(path).find(isGuarded);
    if (guard === undefined || !isOpenToSome(outer)) continue;
    const text = `Traefik also protected paths that only start alike, such as ${address}.php`;
    if (inner.closedBy.length > 0) reasons.set(outer, todo(guard.label, text));
    else {
      remarks.push(
        todo(
          guard.label,
          `${text}. These LOSE the protection. Add a route for each that ${outer.service} serves`,
        ),
      );
    }
  }
  return routes.map((route) => {
    const reason = reasons.get(route);
    return reason ? closed(route, reason) : route;
  });
}

/** Describes a route's protection, for comparisons. Undefined if it has none. */
function guardOf({ password, keys: { allow }, closedBy }: Route): string | undefined {
  if (closedBy.length > 0) return "closed";
  return (password ?? allow) === undefined ? undefined : JSON.stringify([password?.name, allow]);
}

function isOpenToSome({ keys, closedBy }: Route): boolean {
  return closedBy.length === 0 && !("redirect" in keys);
}
