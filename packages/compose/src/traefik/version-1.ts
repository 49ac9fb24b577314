// Rewrites the labels of Traefik 1 as those of later releases.
import type { Setting, Settings } from "./settings.ts";

const LABEL = /^(?:([^.]+)\.)??(frontend\..*|backend\..*|port|protocol)$/;

/** The later keys, with `*` for a name. */
const KEYS: Readonly<Record<string, string>> = {
  port: "services.*.loadbalancer.server.port",
  protocol: "services.*.loadbalancer.server.scheme",
  "frontend.passhostheader": "services.*.loadbalancer.passhostheader",
  "backend.loadbalancer.stickiness": "services.*.loadbalancer.sticky",
  "frontend.entrypoints": "routers.*.entrypoints",
  "frontend.priority": "routers.*.priority",
  "frontend.auth.basic": "middlewares.*.basicauth.users",
  "frontend.auth.basic.users": "middlewares.*.basicauth.users",
  "frontend.whitelist.sourcerange": "middlewares.*.ipallowlist.sourcerange",
  "frontend.redirect.entrypoint": "middlewares.*.redirectscheme.scheme",
};

/** Returns the labels in the later form. An unknown one of a frontend becomes a middleware. */
export function fromVersion1(service: string, labels: Settings): Settings {
  const keys = [...labels.keys()];
  if (!keys.some((key) => LABEL.exec(key)?.[2]?.startsWith("frontend."))) return labels;
  const result = new Map<string, Setting>();
  for (const [key, label] of labels) {
    const [, segment = "", property] = LABEL.exec(key) ?? [];
    const name = `${service}-${segment}`.replaceAll(".", "-").toLowerCase();
    const add = (pattern: string, setting: Setting): void => {
      result.set(`http.${pattern.replace("*", name)}`, setting);
      const own = (later: string, value: string): void =>
        void result.set(`http.routers.${name}.${later}`, { ...label, value, references: [] });
      if (pattern.startsWith("middlewares.")) own("middlewares", name);
      if (pattern.startsWith("services.")) own("service", name);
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
