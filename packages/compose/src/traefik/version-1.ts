// Rewrites the labels and settings of Traefik 1 as those of later releases.
import { itemsOf, type Setting, type Settings } from "./settings.ts";

const LABEL = /^(?:([^.]+)\.)??(frontend\..*|backend\..*|port|protocol)$/;

/** The later keys, with `*` for a name. */
const KEYS: Readonly<Record<string, string>> = {
  port: "services.*.loadbalancer.server.port",
  protocol: "services.*.loadbalancer.server.scheme",
  "frontend.passhostheader": "services.*.loadbalancer.passhostheader",
  "backend.loadbalancer.stickiness": "services.*.loadbalancer.sticky.cookie",
  "backend.loadbalancer.method": "services.*.loadbalancer.strategy",
  "frontend.entrypoints": "routers.*.entrypoints",
  "frontend.priority": "routers.*.priority",
  "frontend.auth.basic": "middlewares.*.basicauth.users",
  "frontend.auth.basic.users": "middlewares.*.basicauth.users",
  "frontend.whitelist.sourcerange": "middlewares.*.ipallowlist.sourcerange",
  "frontend.redirect.entrypoint": "middlewares.*.redirectscheme.scheme",
  "frontend.redirect.regex": "middlewares.*.redirectregex.regex",
  "frontend.redirect.replacement": "middlewares.*.redirectregex.replacement",
};

/** Traefik 1 applies its middlewares in a fixed order. Others come first. */
const ORDER = [
  "ipallowlist",
  "redirectscheme",
  "redirectregex",
  "headers",
  "stripprefix",
  "basicauth",
];

/** The later keys of the static configuration. */
const STATIC_KEYS: readonly (readonly [RegExp, string])[] = [
  [/^(?:debug|loglevel|traefiklog\b.*|docker\.domain|retry\b.*)$/, "log.$&"],
  [/^(?:checknewversion|sendanonymoususage)$/, "global.$&"],
  [/^insecureskipverify$/, "serverstransport.$&"],
  [/^web\b/, "api"],
  [/^acme\b/, "certificatesresolvers.$&"],
  [/^(?:docker|file)\b/, "providers.$&"],
  [/^(entrypoints\.[^.]+)\.tls$/, "$1.http.tls"],
  [/^(entrypoints\.[^.]+)\.redirect\.entrypoint$/, "$1.http.redirections.entrypoint.to"],
];

/** Returns the static configuration in the later form. */
export function staticFromVersion1(settings: Settings): Settings {
  const result = new Map<string, Setting>();
  const add = (key: string, setting: Setting): void => {
    const [pattern, later] = STATIC_KEYS.find(([each]) => each.test(key)) ?? [/^/, ""];
    result.set(key.replace(pattern, later), setting);
  };
  for (const [key, setting] of settings) {
    if (key === "defaultentrypoints") {
      for (const name of itemsOf(setting)) {
        add(`entrypoints.${name.toLowerCase()}.asdefault`, { ...setting, value: "true" });
      }
    } else if (key === "entrypoints") {
      // Each such flag has all options of one entry point, as in `Name:https Address::443 TLS`.
      for (const flag of setting.value.split(/,(?=name:)/i)) {
        const name = /\bname:(\S+)/i.exec(flag)?.[1] ?? "";
        for (const [, option = "", value = "true"] of flag.matchAll(/([\w.]+)(?::(\S*))?/g)) {
          if (/^name$/i.test(option)) continue;
          add(`entrypoints.${name}.${option}`.toLowerCase(), { ...setting, value });
        }
      }
    } else add(key, setting);
  }
  if (!settings.has("defaultentrypoints") && result.has("entrypoints.http.address")) {
    add("entrypoints.http.asdefault", { name: "", value: "true", place: undefined });
  }
  return result;
}

/** Whether some labels define a frontend of Traefik 1. */
export function hasFrontend(labels: Settings): boolean {
  return [...labels.keys()].some((key) => LABEL.exec(key)?.[2]?.startsWith("frontend."));
}

/** Returns the labels in the later form. An unknown one of a frontend becomes a middleware. */
export function fromVersion1(service: string, labels: Settings): Settings {
  const result = new Map<string, Setting>();
  for (const [key, label] of withInherited(labels)) {
    const [, segment = "", property] = LABEL.exec(key) ?? [];
    const name = `${service}-${segment}`.replaceAll(".", "-").toLowerCase();
    const add = (pattern: string, setting: Setting): void => {
      const own = (later: string, value: string): void =>
        void result.set(`http.routers.${name}.${later}`, { ...label, value, references: [] });
      const [section, , kind = ""] = pattern.split(".");
      const middleware = kind === "basicauth" ? name : `${name}-${kind}`;
      result.set(
        `http.${pattern.replace("*", section === "middlewares" ? middleware : name)}`,
        setting,
      );
      if (section === "services") own("service", name);
      if (section !== "middlewares") return;
      const rank = (each: string): number =>
        ORDER.indexOf(each === name ? "basicauth" : each.slice(name.length + 1));
      const all = new Set([...itemsOf(result.get(`http.routers.${name}.middlewares`)), middleware]);
      own("middlewares", [...all].sort((a, b) => rank(a) - rank(b)).join());
    };
    if (property === undefined) result.set(key, label);
    else if (property === "frontend.rule") {
      add("routers.*.rule", ruleOf(label));
      const stripped = /PathPrefixStrip:([^;]*)/i.exec(label.value)?.[1];
      if (stripped) {
        add("middlewares.*.stripprefix.prefixes", { ...label, value: stripped, references: [] });
      }
    } else {
      add(
        KEYS[property] ??
          property
            .replace(/^frontend/, "middlewares.*")
            .replace(/^backend/, "services.*.loadbalancer"),
        label,
      );
    }
  }
  return result;
}

/** Gives each named segment the labels without a segment, which then define no frontend. */
function withInherited(labels: Settings): Settings {
  const segments = new Set([...labels.keys()].flatMap((key) => LABEL.exec(key)?.[1] ?? []));
  if (segments.size === 0) return labels;
  const isShared = (key: string): boolean => LABEL.exec(key)?.[2] === key;
  const shared = [...labels].filter(([key]) => isShared(key));
  return new Map([
    ...[...segments].flatMap((name) =>
      shared.map(([key, each]) => [`${name}.${key}`, each] as const),
    ),
    ...[...labels].filter(([key]) => !isShared(key)),
  ]);
}

/** Turns `Host:a,b;PathPrefix:/c` into a later rule, and moves its references along. */
function ruleOf(label: Setting): Setting {
  const convert = (text: string): string =>
    text
      .replace(
        /(^|;)\s*(\w+?)(?:(?<=PathPrefix)Strip)?:\s*/gi,
        (_all, before: string, name: string) => `${before && "`) && "}${name}(\``,
      )
      .replace(/\s*,\s*/g, "`, `");
  const references = label.references
    ?.filter(({ start, value = "" }) => start >= 0 && !/[,;:]/.test(value))
    .map((each) => ({ ...each, start: convert(label.value.slice(0, each.start)).length }));
  return { ...label, value: `${convert(label.value.replace(/[;\s]+$/, ""))}\`)`, references };
}
