// Translates the middlewares of a router. One that is not known here closes its routes.
import { MIDDLEWARES_MAX } from "../limits.ts";
import { isSubnet } from "../stack/route-keys.ts";
import { readHeaders } from "./headers.ts";
import { MIDDLEWARE, review } from "./options.ts";
import { protectsNothing } from "./redirects.ts";
import {
  byName,
  firstOf,
  isEnabled,
  isSpelledAsIn,
  isTrue,
  itemsOf,
  note,
  type Remark,
  type Setting,
  type Settings,
  todo,
} from "./settings.ts";

/** The options of a `basicAuth` middleware. */
export interface Password {
  readonly name: string;
  readonly options: Settings;
}

/** The options of a `redirectRegex`, and what the middlewares before it do. */
export interface Redirect extends Pick<Effects, "allow" | "headers"> {
  readonly options: Settings;
  /** What a route that redirects to another host name lacks. */
  readonly remarks: readonly Remark[];
}

/** What the middlewares of a router do together. */
export interface Effects {
  password?: Password;
  allow?: Setting | undefined;
  /** The prefixes to strip. */
  strip?: Setting;
  compress?: true;
  maxBody?: Setting;
  redirectsToHttps?: boolean;
  /** Whether a redirect that protects nothing is left out. */
  omitsRedirect?: true;
  /** Each `redirectRegex` that may change the host name, or be a protection. */
  readonly redirects: Redirect[];
  /** The name and value of each response header, by its name in lower case. */
  readonly headers: Map<string, readonly [string, string]>;
  /** The names of the middlewares, with their providers. */
  readonly used: string[];
  readonly remarks: Remark[];
  /** The reasons for which the router's routes must refuse all requests. */
  readonly closedBy: Remark[];
}

/**
 * Applies lists of middlewares in their order.
 * @param lists - Each with the provider of the names that have none.
 * @param defined - The middlewares by names such as `auth@docker`.
 */
export function applyMiddlewares(
  lists: readonly (readonly [Setting | undefined, string])[],
  defined: ReadonlyMap<string, Settings>,
  tls: boolean,
): Effects {
  const effects: Effects = {
    redirects: [],
    headers: new Map(),
    used: [],
    remarks: [],
    closedBy: [],
  };
  const applyAll = (list: Setting | undefined, provider: string): void => {
    if (list === undefined) return;
    if (list.references?.some(({ start }) => start >= 0)) {
      effects.remarks.push(note(list, "translated with the present values of its variables"));
    }
    if (/(?:^|,)\s*,|,\s*$/.test(list.value)) {
      effects.closedBy.push(todo(list, "Traefik rejects a list with an empty name"));
    }
    for (const item of itemsOf(list)) {
      const [name = "", own = provider] = item
        .toLowerCase()
        .replace(/@swarm$/, "@docker")
        .split("@");
      const settings = defined.get(`${name}@${own}`);
      if (effects.used.push(`${name}@${own}`) > MIDDLEWARES_MAX) {
        effects.closedBy.push(todo(list, "the chain contains itself, or is too long"));
        return;
      }
      if (settings === undefined || !isSpelledAsIn(firstOf(settings), "middlewares", item)) {
        effects.closedBy.push(
          todo(list, `${item} is not defined exactly once in the project, and may be a protection`),
        );
        continue;
      }
      const { remarks, closedBy } = review(MIDDLEWARE, settings);
      if (!effects.redirectsToHttps) effects.remarks.push(...remarks);
      effects.closedBy.push(...closedBy);
      const kinds = [...byName(settings)].filter(([, options]) => isEnabled(options));
      if (kinds.length !== 1) {
        effects.closedBy.push(
          todo(firstOf(settings), "Traefik rejects a middleware that has not exactly one kind"),
        );
      }
      for (const [kind, options] of kinds) {
        if (kind === "chain") applyAll(options.get("middlewares"), own);
        else if (!effects.redirectsToHttps) {
          const key = own === "docker" ? name : `${name}-${own}`;
          const problem = apply(effects, { name: key, kind, options, tls });
          if (problem !== undefined) effects.closedBy.push(todo(firstOf(options), problem));
        }
      }
    }
  };
  for (const [list, provider] of lists) applyAll(list, provider);
  return effects;
}

/** Adds the effect of one middleware, or returns why its routes must be closed. */
function apply(
  effects: Effects,
  { name, kind, options, tls }: Password & { readonly kind: string; readonly tls: boolean },
): string | undefined {
  const once = <K extends "password" | "allow" | "strip">(
    key: K,
    value: Effects[K],
  ): string | undefined => {
    if (value === undefined) return "its main option is missing or empty";
    // A second check of the same password or addresses changes nothing, but a second strip does.
    const isSame = key !== "strip" && JSON.stringify(effects[key]) === JSON.stringify(value);
    if (effects[key] !== undefined && !isSame) {
      return "a route has only one middleware of this kind";
    }
    effects[key] = value;
    return undefined;
  };
  const listOf = (key: string): Setting | undefined =>
    itemsOf(options.get(key)).length > 0 ? options.get(key) : undefined;
  switch (kind) {
    case "basicauth":
      return once("password", (listOf("users") ?? listOf("usersfile")) && { name, options });
    case "ipallowlist":
    case "ipwhitelist":
      return (
        checkRanges(itemsOf(options.get("sourcerange"))) ?? once("allow", listOf("sourcerange"))
      );
    case "stripprefix":
      return once("strip", listOf("prefixes"));
    case "redirectregex":
      if (/\(\?<?[=!]|\\[1-9]/.test(options.get("regex")?.value ?? "")) {
        return "Traefik rejects a pattern with a lookaround or a backreference";
      }
      addRedirect(effects, options);
      return undefined;
    case "replacepathregex":
      return options.has("regex") ? undefined : "without `regex`, it rewrites every path";
    case "redirectscheme": {
      const [scheme, port] = [options.get("scheme")?.value, options.get("port")];
      const isUsualPort = ["", scheme === "https" ? "443" : "80"].includes(port?.value ?? "");
      if (scheme === (tls ? "https" : "http") && isUsualPort) return undefined;
      if (tls || scheme !== "https") return "routes redirect only from HTTP to HTTPS";
      if (port && !isUsualPort) effects.remarks.push(todo(port, "routes redirect to port 443"));
      effects.redirectsToHttps = true;
      return undefined;
    }
    case "compress":
      effects.compress = true;
      return options.has("excludedcontenttypes") && options.has("includedcontenttypes")
        ? "Traefik rejects excluded content types beside included ones"
        : undefined;
    case "buffering": {
      const limit = options.get("maxrequestbodybytes");
      const bytes = Number(limit?.value);
      if (limit && bytes > 0 && bytes < Number(effects.maxBody?.value ?? Infinity)) {
        effects.maxBody = limit;
      }
      return undefined;
    }
    case "retry":
      return Number(options.get("attempts")?.value) > 0
        ? undefined
        : "Traefik rejects `retry` without attempts";
    case "headers": {
      const { headers, remarks, closedBy } = readHeaders(options, tls);
      // The first middleware sees a response last.
      for (const header of headers.reverse()) {
        if (!effects.headers.has(header[0].toLowerCase())) {
          effects.headers.set(header[0].toLowerCase(), header);
        }
      }
      if (!tls && isTrue(options.get("sslredirect"))) effects.redirectsToHttps = true;
      effects.remarks.push(...remarks);
      effects.closedBy.push(...closedBy);
      return undefined;
    }
    default:
      // The review of its options has said what becomes of it.
      return undefined;
  }
}

/** Returns why an allow list would admit other clients than in Traefik. */
function checkRanges(ranges: readonly string[]): string | undefined {
  return ranges.every(isSubnet)
    ? undefined
    : "Traefik rejects a range that is no IP address or subnet";
}

function addRedirect(effects: Effects, options: Settings): void {
  const about = options.get("regex") ?? firstOf(options);
  if (protectsNothing(options)) {
    effects.omitsRedirect = true;
    effects.remarks.push(
      todo(about, "routes cannot redirect a single path, so the application gets these requests"),
    );
    return;
  }
  const { allow, headers, password, strip } = effects;
  const remarks = [...effects.remarks];
  if (password) remarks.push(todo(about, "the route redirects without asking for the password"));
  if (strip) remarks.push(todo(about, "the route redirects without stripping the prefix"));
  if (!options.has("permanent")) remarks.push(note(about, "the redirects of routes are permanent"));
  effects.redirects.push({ options, allow, headers: new Map(headers), remarks });
}
