// What one router does with the requests to a host and path, in the terms of a route.
import type { Effects, Password } from "./middlewares.ts";
import { isRedirected, keepsScheme, redirectTarget } from "./redirects.ts";
import type { Router } from "./routers.ts";
import { type Literal, trimPath, valuesOf } from "./rule.ts";
import { asWritten, firstOf, itemsOf, type Remark, todo } from "./settings.ts";

/** A route without its host and path. */
export interface Outcome {
  /** The key of the Compose service that gets the route. */
  readonly service: string;
  /** The keys of the route, as they are written in a Compose file. */
  readonly keys: Readonly<Record<string, unknown>>;
  readonly password?: Password | undefined;
  /** The prefix that Traefik strips. */
  readonly stripped?: string | undefined;
  readonly remarks: readonly Remark[];
  /** The reasons for which the route refuses all requests. */
  readonly closedBy: readonly Remark[];
}

/** A route for the override file. */
export interface Route extends Outcome {
  readonly host: Literal;
  readonly path: Literal;
  readonly tls: boolean;
}

/**
 * Returns the outcome, or `undefined` if the router neither reaches a task nor redirects to another
 * host. `hosts` are all names in the rules.
 */
export function outcomeOf(
  router: Router,
  host: string,
  path: string,
  hosts: ReadonlyMap<string, Literal>,
): Outcome | undefined {
  const { effects, backend, tls } = router;
  const closedBy = [...effects.closedBy];
  const scheme = tls ? "https" : "http";
  for (const { options, remarks, ...before } of effects.redirects) {
    const target = redirectTarget(options, `${scheme}://${host}`);
    if (target === host && !tls) return undefined;
    const service = "service" in backend ? backend.service : router.owner;
    if (target !== undefined && target !== host) {
      const redirect =
        hosts.get(target)?.written ??
        asWritten(options.get("replacement") ?? firstOf(options), target);
      // A redirect within the swarm has the scheme of its target's route.
      const schemes =
        hosts.has(target) || keepsScheme(options, `${scheme}://${host}`)
          ? []
          : [todo(firstOf(options), `the route redirects to ${target} with ${scheme}`)];
      // A redirect that the proxy's labels define may live on any service.
      return {
        service: service ?? "",
        keys: { redirect, ...commonKeys(before) },
        remarks: [...remarks, ...schemes],
        closedBy,
      };
    }
    const others = [
      `www.${host}`,
      host.replace(/^www\./, ""),
      ...valuesOf(router.rule, "host").map(({ text }) => text),
    ];
    const isForOthers = [`http://${host}`, ...others.map((other) => `${scheme}://${other}`)].some(
      (origin) => redirectTarget(options, origin),
    );
    if (!isForOthers || isRedirected(options, `${scheme}://${host}`)) {
      closedBy.push(
        todo(
          options.get("regex") ?? firstOf(options),
          "routes redirect only to another host name, with the same path",
        ),
      );
    }
  }
  if (!("service" in backend) || effects.redirectsToHttps === true) return undefined;
  const stripped = itemsOf(effects.strip).find((prefix) => `${path}/`.startsWith(prefix));
  return {
    service: backend.service,
    keys: {
      ...backend.keys,
      compress: effects.compress,
      max_body: effects.maxBody && asWritten(effects.maxBody),
      ...commonKeys(effects),
    },
    password: effects.password,
    stripped: stripped === undefined || stripped === "/" ? undefined : trimPath(stripped),
    remarks: [...backend.remarks, ...effects.remarks],
    closedBy,
  };
}

/** The keys that a redirect can also have. */
function commonKeys({ allow, headers }: Pick<Effects, "allow" | "headers">): Outcome["keys"] {
  return {
    allow: allow && (allow.references?.length ? asWritten(allow) : itemsOf(allow)),
    response_headers:
      headers.size > 0
        ? Object.fromEntries([...headers.values()].sort(([a], [b]) => a.localeCompare(b)))
        : undefined,
  };
}

/** Whether two outcomes treat a request alike. */
export function isSame(a: Outcome | undefined, b: Outcome | undefined): boolean {
  const [first, second] = [a, b].map((each) =>
    JSON.stringify(
      each && [
        "redirect" in each.keys || each.service,
        each.keys,
        each.password?.name,
        each.stripped,
        each.closedBy.length > 0,
      ],
    ),
  );
  return first === second;
}

/** Returns the outcome, closed for one more reason. */
export function closed<T extends Outcome>(outcome: T, ...reasons: Remark[]): T {
  return { ...outcome, closedBy: [...outcome.closedBy, ...reasons] };
}
