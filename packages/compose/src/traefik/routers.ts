// Joins each router with its entry points, middlewares and backend.
import { type Backend, backendOf, servesProxy } from "./backend.ts";
import { entrancesOf } from "./entry-points.ts";
import type { LabelledService } from "./labels.ts";
import { applyMiddlewares, type Effects } from "./middlewares.ts";
import { review, ROUTER } from "./options.ts";
import type { Proxy } from "./proxy.ts";
import { parseRule, type Rule } from "./rule.ts";
import { checkRule, syntaxOf } from "./rule-syntax.ts";
import {
  below,
  byName,
  firstOf,
  note,
  type Remark,
  type Setting,
  type Settings,
  todo,
} from "./settings.ts";

/** A router of Traefik at one entry point. */
export interface Router {
  /** The setting with the rule. */
  readonly label: Setting;
  readonly rule: Rule;
  readonly priority: number;
  readonly tls: boolean;
  readonly effects: Effects;
  /** A remark says why the router has no backend. */
  readonly backend: Backend | Remark;
  /** The key of the application with the router's labels. */
  readonly owner: string | undefined;
  /** Whether it leads to the dashboard, the API or another part of Traefik. */
  readonly isInternal: boolean;
  /** Why Traefik ignores the router. */
  readonly mistake: Remark | undefined;
}

const CONFLICT =
  "another service has a different router with this name, so Traefik ignores both. Rename one of them";

/** Reads the routers of labels and files, with the highest priority first. */
export function readRouters(
  services: readonly LabelledService[],
  proxy: Proxy | undefined,
  remarks: Remark[],
): Router[] {
  const sources = [
    ...services.map((owner) => ({ owner, settings: owner.labels, provider: "docker" })),
    ...(proxy ? [{ owner: undefined, settings: proxy.dynamic, provider: "file" }] : []),
  ];
  const middlewares = middlewaresOf(sources);
  const conflicts = conflictingRouters(services);
  const routers: Router[] = [];
  const used = new Set<string>();
  for (const { owner, settings: all, provider } of sources) {
    const own = byName(below(all, "http.routers"));
    if (
      own.size === 0 &&
      owner?.isProxy === false &&
      below(all, "http.services").size > 0 &&
      !isNamed(owner, sources)
    ) {
      remarks.push(
        todo(firstOf(all), `${owner.key} has no rule with a host name. Add a route to it`),
      );
    }
    for (const [name, settings] of own) {
      // What the dashboard needs is of no interest.
      const found = servesProxy(settings, owner) ? [] : remarks;
      const label = settings.get("rule");
      if (label === undefined) {
        found.push(
          todo(firstOf(settings), "the router has no rule with a host name, so it gets no route"),
        );
        continue;
      }
      const unknown = [...review(ROUTER, settings).closedBy, ...(owner?.closedBy ?? [])];
      const rule = parseRule(label);
      const mistake =
        checkRule(label, rule, syntaxOf(settings, proxy), found) ??
        (owner && conflicts.has(name) ? todo(label, CONFLICT) : undefined);
      if (mistake) (owner?.isProxy ? found : remarks).push(mistake);
      const entrances = entrancesOf(settings, proxy, mistake ? [] : found);
      for (const { tls, middlewares: first, closedBy } of entrances) {
        const effects = applyMiddlewares(
          [
            [first, provider],
            [settings.get("middlewares"), provider],
          ],
          middlewares,
          tls,
        );
        for (const each of effects.used) used.add(each);
        effects.closedBy.push(...unknown, ...closedBy, ...(proxy?.closedBy ?? []));
        // Such a router gets no route that could carry its remarks.
        const backend = backendOf(settings, owner, services);
        const onlyRedirects = effects.omitsRedirect && !("service" in backend);
        const isNoop = settings.get("service")?.value === "noop@internal";
        if (!mistake && (effects.redirectsToHttps || isNoop || onlyRedirects)) {
          remarks.push(...effects.remarks);
        }
        if (onlyRedirects && !hasProtection(effects)) continue;
        routers.push({
          label,
          rule,
          priority: Number(settings.get("priority")?.value) || label.value.length,
          tls,
          effects,
          backend,
          owner: owner?.isProxy === false ? owner.key : undefined,
          isInternal:
            /^(?!noop).*@internal$/.test(settings.get("service")?.value ?? "") &&
            effects.redirects.length === 0,
          mistake,
        });
      }
    }
  }
  for (const [name, settings] of middlewares) {
    if (!used.has(name) && name.endsWith("@docker")) {
      remarks.push(note(firstOf(settings), "no router of the project uses this middleware"));
    }
  }
  // Traefik does not define the order of equal priorities.
  return routers.sort(
    (a, b) => b.priority - a.priority || Number(isGuarded(b)) - Number(isGuarded(a)),
  );
}

/** Whether a router keeps some clients from the tasks. */
export function isGuarded({ effects, backend }: Router): boolean {
  return hasProtection(effects) || !("service" in backend);
}

/** Whether the middlewares refuse some clients, or may do so. */
export function hasProtection({ password, allow, closedBy }: Effects): boolean {
  return (password ?? allow) !== undefined || closedBy.length > 0;
}

interface Source {
  readonly settings: Settings;
  readonly provider: string;
}

/** Like Traefik, leaves out a middleware that has different definitions. */
function middlewaresOf(sources: readonly Source[]): Map<string, Settings> {
  const found = new Map<string, Settings>();
  const conflicts: string[] = [];
  for (const { settings: all, provider } of sources) {
    for (const [name, settings] of byName(below(all, "http.middlewares"))) {
      const key = `${name}@${provider}`;
      if (contentOf(found.get(key) ?? settings) !== contentOf(settings)) conflicts.push(key);
      found.set(key, settings);
    }
  }
  for (const key of conflicts) found.delete(key);
  return found;
}

/** The names of the routers that have different definitions. */
function conflictingRouters(services: readonly LabelledService[]): Set<string> {
  const contents = new Map<string, string>();
  const conflicts = new Set<string>();
  for (const { key, labels } of services) {
    const [implied = key] = byName(below(labels, "http.services")).keys();
    for (const [name, settings] of byName(below(labels, "http.routers"))) {
      const content = contentOf(settings) + (settings.has("service") ? "" : implied);
      if ((contents.get(name) ?? content) !== content) conflicts.add(name);
      contents.set(name, content);
    }
  }
  return conflicts;
}

function contentOf(settings: Settings): string {
  return JSON.stringify([...settings].map(([key, { value }]) => `${key}=${value}`).sort());
}

/** Whether any router names a service that the labels of `owner` define. */
function isNamed({ labels }: LabelledService, sources: readonly Source[]): boolean {
  const names = byName(below(labels, "http.services"));
  return sources.some(({ settings }) =>
    [...settings].some(
      ([key, { value }]) =>
        /^http\.routers\.[^.]+\.service$/.test(key) &&
        names.has(value.toLowerCase().replace(/@.*/, "")),
    ),
  );
}
