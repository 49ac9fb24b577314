// The routers of one host name, and the order in which Traefik tries them.
import { type Outcome, outcomeOf } from "./outcome.ts";
import type { Router } from "./routers.ts";
import type { Literal, Rule, Share } from "./rule.ts";
import { type Remark, todo } from "./settings.ts";

/** The routers that may match the requests to one host name. */
export interface Site {
  readonly host: Literal;
  /** With the highest priority first. */
  readonly routers: readonly Router[];
  /** The paths at which the winner may change. A path comes after its prefixes. */
  readonly paths: readonly Literal[];
  /** Whether its routes have TLS. They must all agree. */
  readonly tls: boolean;
  /** All host names in the rules. */
  readonly hosts: ReadonlyMap<string, Literal>;
  /** Collects the routers that get requests. */
  readonly reached: Set<Router>;
  readonly remarks: Remark[];
}

/** The routers that get some requests. */
export interface Contest {
  /** The first router that matches them all. */
  readonly winner: Router | undefined;
  /** Those that may get some of them instead: with a higher priority, or with the same. */
  readonly rivals: readonly Router[];
  /** The same for the parts of Traefik, which go away. */
  readonly internal: readonly Router[];
}

/** Finds the routers, with or without TLS, that get the requests which `share` asks about. */
export function contestOf(
  { routers }: Pick<Site, "routers">,
  tls: boolean,
  share: (rule: Rule) => Share,
): Contest {
  const matching = routers.filter((each) => each.tls === tls && share(each.rule) !== "none");
  const winner = matching.find(({ rule, isInternal }) => !isInternal && share(rule) === "all");
  const others = matching.filter(
    (each) => each !== winner && each.priority >= (winner?.priority ?? -Infinity),
  );
  return {
    winner,
    rivals: others.filter(({ isInternal }) => !isInternal),
    internal: others.filter(({ isInternal }) => isInternal),
  };
}

/** The contest that a route stands for. On a site with TLS, what had only HTTP moves to HTTPS. */
export function contestOfRoute(site: Site, share: (rule: Rule) => Share): Contest {
  const own = contestOf(site, site.tls, share);
  if (own.winner !== undefined || !site.tls) return own;
  const { winner, rivals, internal } = contestOf(site, false, share);
  return {
    winner,
    rivals: [...own.rivals, ...rivals.filter(({ effects }) => effects.redirectsToHttps !== true)],
    internal: [...own.internal, ...internal],
  };
}

/** What a router does with the requests to a path of the site. */
export function outcomeAt(
  { host, hosts }: Site,
  router: Router,
  path: string,
): Outcome | undefined {
  return outcomeOf(router, host.text, path, hosts);
}

/** Names the routers that served `path` over HTTP, unless HTTPS has the same pages. */
export function checkPlainHttp(
  site: Site,
  path: string,
  share: (rule: Rule) => Share,
  secure: Outcome | undefined,
): void {
  if (!site.tls) return;
  const { winner, rivals } = contestOf(site, false, share);
  const hadHttps = contestOf(site, true, share).winner !== undefined;
  for (const router of winner ? [winner, ...rivals] : rivals) {
    const plain = outcomeAt(site, router, path);
    // A middleware that is not translated is most likely the redirect to HTTPS.
    if (plain === undefined || plain.closedBy.length > 0) continue;
    if (hadHttps && secure && hasSamePages(plain, secure)) continue;
    site.reached.add(router);
    const text = hadHttps
      ? "HTTP is now redirected to HTTPS, where another router gets these requests"
      : `this router had only HTTP, and now gets HTTPS like the rest of ${site.host.text}`;
    site.remarks.push(todo(router.label, text));
  }
}

/** Whether each client that got a page from `plain` gets it from `secure`. */
function hasSamePages(plain: Outcome, secure: Outcome): boolean {
  const [first, second] = [plain, secure].map(({ service, keys, stripped }) =>
    JSON.stringify(keys["redirect"] ?? [service, keys["port"], stripped]),
  );
  return first === second && hasGuardsOf(plain, secure) && hasLimitOf(plain, secure);
}

/** Whether an outcome has the password and the allow list of `other`, if that has any. */
export function hasGuardsOf({ password, keys }: Outcome, other: Outcome): boolean {
  return (
    (other.password === undefined || other.password.name === password?.name) &&
    (other.keys["allow"] === undefined ||
      JSON.stringify(other.keys["allow"]) === JSON.stringify(keys["allow"]))
  );
}

/** Whether an outcome refuses each body that is too large for `other`. */
export function hasLimitOf({ keys: { max_body: own } }: Outcome, other: Outcome): boolean {
  const limit = other.keys["max_body"];
  return limit === undefined || own === limit || Number(own) <= Number(limit);
}
