// Translates the middlewares of a router. One that is not known here closes its routes.
import { MIDDLEWARES_MAX } from "../limits.ts";
import { readHeaders } from "./headers.ts";
import {
  asWritten,
  byName,
  firstOf,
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

/** What the middlewares of a router do together. */
export interface Effects {
  password?: Password;
  allow?: Setting;
  /** The prefixes to strip. */
  strip?: Setting;
  compress?: true;
  maxBody?: string;
  redirectsToHttps?: boolean;
  /** The options of each `redirectRegex`. */
  readonly redirects: Settings[];
  /** The name and value of each response header, by its name in lower case. */
  readonly headers: Map<string, readonly [string, string]>;
  /** The names of the middlewares, with their providers. */
  readonly used: string[];
  readonly remarks: Remark[];
  /** The reasons for which the router's routes must refuse all requests. */
  readonly closedBy: Remark[];
}

/** The middlewares that admit the same clients as a route without them. */
const LEFT_OUT = new Map<string, readonly [typeof note, string]>([
  ["retry", [note, "routes try another task by themselves"]],
  ["circuitbreaker", [note, "left out. Routes use only ready tasks"]],
  ["contenttype", [note, "left out. Routes pass on the content type of the task"]],
  ["errors", [todo, "routes have no custom error pages"]],
  ["ratelimit", [todo, "the route is open WITHOUT this limit. Let the application limit requests"]],
  [
    "inflightreq",
    [todo, "the route is open WITHOUT this limit. Let the application limit requests"],
  ],
]);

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
      if (settings === undefined) {
        effects.closedBy.push(
          todo(list, `${item} is not defined exactly once in the project, and may be a protection`),
        );
      }
      for (const [kind, options] of byName(settings ?? new Map())) {
        if (kind === "chain") applyAll(options.get("middlewares"), own);
        else if (
          !apply(effects, { name: own === "docker" ? name : `${name}-${own}`, kind, options, tls })
        ) {
          effects.closedBy.push(
            ...[...options.values()].map((each) => todo(each, "not translated")),
          );
        }
      }
    }
  };
  for (const [list, provider] of lists) applyAll(list, provider);
  return effects;
}

/** Adds the effect of one middleware. Returns false if routes have nothing like it. */
function apply(
  effects: Effects,
  { name, kind, options, tls }: Password & { readonly kind: string; readonly tls: boolean },
): boolean {
  /** Sets an effect of which a route has only one, unless an option is unknown. */
  const once = <K extends "password" | "allow" | "strip">(
    key: K,
    value: Effects[K],
    known: RegExp,
  ): boolean => {
    const isRepeated =
      effects[key] !== undefined && JSON.stringify(effects[key]) !== JSON.stringify(value);
    if (value === undefined || isRepeated) return false;
    effects[key] = value;
    return [...options.keys()].every((option) => known.test(option));
  };
  switch (kind) {
    case "basicauth":
      return once("password", { name, options }, /^(?:users|usersfile|realm|removeheader)$/);
    case "ipallowlist":
    case "ipwhitelist":
      return (
        itemsOf(options.get("sourcerange")).length > 0 &&
        once("allow", options.get("sourcerange"), /^(?:sourcerange|rejectstatuscode)$/)
      );
    case "stripprefix":
      return once("strip", options.get("prefixes"), /^(?:prefixes|forceslash)$/);
    case "redirectregex":
      effects.redirects.push(options);
      return true;
    case "redirectscheme":
      if (options.get("scheme")?.value !== "https") return !tls;
      effects.redirectsToHttps = !tls;
      return true;
    case "compress":
    case "buffering":
      for (const [key, option] of options) {
        if (key === "maxrequestbodybytes" && Number(option.value) > 0) {
          effects.maxBody = asWritten(option);
        } else if (key !== "") {
          effects.remarks.push(note(option, "left out: routes have no such option"));
        }
      }
      if (kind === "compress" && options.get("")?.value !== "false") effects.compress = true;
      return true;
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
      return true;
    }
    default: {
      const [remark, text = ""] = LEFT_OUT.get(kind) ?? [];
      if (remark) effects.remarks.push(remark(firstOf(options), text));
      return remark !== undefined;
    }
  }
}
