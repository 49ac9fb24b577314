// Reads the labels of the services that Traefik would look at.
import { ComposeError } from "../errors.ts";
import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { DYNAMIC, review, reviewDynamic } from "./options.ts";
import type { Proxy } from "./proxy.ts";
import { evaluate, parseRule } from "./rule.ts";
import {
  below,
  firstOf,
  isTrue,
  note,
  type Remark,
  type Setting,
  type Settings,
  todo,
} from "./settings.ts";
import { fromVersion1, hasFrontend } from "./version-1.ts";

/** A service with labels of Traefik. */
export interface LabelledService {
  readonly key: string;
  readonly service: Service;
  readonly isProxy: boolean;
  /** Without `traefik.` in their keys. */
  readonly labels: Settings;
  /** The names that Traefik may give to a service that no label defines. */
  readonly impliedNames: readonly string[];
  /** The reasons for which none of its routers may become an open route. */
  readonly closedBy: readonly Remark[];
}

/** The starts of the labels that Traefik 2 and 3 parse. They ignore all others. */
const PARSED = /^(?:http|tcp|udp|tls\.stores|docker\.|swarm\.|enable$)/;

/** Whether Traefik reads a label. */
export function isTraefikLabel(name: string): boolean {
  return /^traefik\./i.test(name);
}

/** Whether a service has labels of Traefik. */
export function hasLabels({ labels, deploy }: Service): boolean {
  return Object.keys({ ...labels, ...deploy?.labels }).some(isTraefikLabel);
}

/**
 * Reads the labels of a service that the project's Traefik reads, and names the others.
 * @throws ComposeError `variable`, if a label of an application needs a variable that is not set.
 */
export function readLabels(
  project: Project,
  [key, service]: readonly [string, Service],
  proxy: Proxy | undefined,
  remarks: Remark[],
): LabelledService {
  const isProxy = key === proxy?.key;
  const labels = new Map<string, Setting>();
  const unread: Setting[] = [];
  for (const [provider, section, values] of [
    ["docker", ["labels"], service.labels],
    ["swarm", ["deploy", "labels"], service.deploy?.labels],
  ] as const) {
    for (const [name, value] of Object.entries(values ?? {})) {
      if (!isTraefikLabel(name)) continue;
      const path = ["services", key, ...section, name];
      const [place, references] = [project.locate(path), project.referencesAt?.(path)];
      const label = { name, value, place, references };
      if (proxy?.providers?.includes(provider) === false) {
        unread.push(label);
        continue;
      }
      const isMissing = (text?: string): boolean =>
        text === undefined || (text === "" && value.includes("``"));
      const unset = references?.find((each) => isMissing(each.value) && each.start >= 0);
      if (unset !== undefined && !isProxy) {
        const message = `${name} needs ${unset.written}, which has no value. The routes depend on it: set it, or name its file with --env-file.`;
        throw new ComposeError("variable", message, place);
      }
      labels.set(name.slice("traefik.".length).toLowerCase(), label);
    }
  }
  if (unread[0]) {
    const text = `Traefik does not read this section of ${key}. Its provider docker reads \`labels\`, and swarm reads \`deploy.labels\``;
    remarks.push((labels.size > 0 || isProxy ? note : todo)(unread[0], text));
  }
  const { name: stack } = project.model;
  const impliedNames = [`${key}-${stack}`, `${stack}-${key}`].map((name) =>
    name.toLowerCase().replace(/[^a-z\d]+/g, "-"),
  );
  return { key, service, isProxy, labels, impliedNames, closedBy: [] };
}

/** Keeps the labels that the release of Traefik parses, in the form of releases 2 and 3. */
export function parseLabels(
  labelled: LabelledService,
  proxy: Proxy | undefined,
  remarks: Remark[],
): LabelledService {
  const { key, labels } = labelled;
  const isVersion1 = proxy?.isVersion1 ?? (hasFrontend(labels) && below(labels, "http").size === 0);
  const own = isVersion1
    ? fromVersion1(key, new Map([...labels].filter(([name]) => !name.startsWith("http."))))
    : labels;
  const parsed = new Map([...own].filter(([name]) => PARSED.test(name)));
  const used = new Set([...parsed.values()].map(({ name }) => name));
  const ignored = [...labels.values()].filter(({ name }) => !used.has(name));
  const hasRouter = below(parsed, "http.routers").size > 0;
  for (const label of ignored) {
    const isLost = /\.rule$/i.test(label.name) && !hasRouter;
    remarks.push((isLost ? todo : note)(label, "not translated, as Traefik routes nothing by it"));
  }
  const { remarks: found, closedBy } = isVersion1 ? review(DYNAMIC, parsed) : reviewDynamic(parsed);
  remarks.push(...found, ...closedBy);
  return { ...labelled, labels: parsed, closedBy: [...labelled.closedBy, ...closedBy] };
}

/** Whether Traefik uses the labels of a service. Adds the reason if it does not. */
export function isExposed(
  { key, service, labels, isProxy }: LabelledService,
  proxy: Proxy | undefined,
  remarks: Remark[],
): boolean {
  const option = (name: string): Setting | undefined =>
    (service.deploy?.labels ? ["swarm", "docker"] : ["docker", "swarm"]).flatMap(
      (provider) => proxy?.settings.get(`providers.${provider}.${name}`) ?? [],
    )[0];
  const enable = labels.get("enable") ?? option("exposedbydefault");
  const routers = new Map(
    isProxy ? [] : [...labels].filter(([name]) => /^http\.routers\.|\bfrontend\./.test(name)),
  );
  if (enable !== undefined && !isTrue(enable)) {
    if (routers.size > 0) remarks.push(note(enable, `Traefik ignores ${key}, so it gets no route`));
    return false;
  }
  if (enable === undefined && routers.size > 0 && !proxy?.settings.size) {
    const text = `${key} has no label traefik.enable. If your Traefik needs that, remove its routes`;
    remarks.push(todo(firstOf(routers), text));
  }
  const constraints = option("constraints");
  if (constraints === undefined) return true;
  const all = { ...service.labels, ...service.deploy?.labels };
  const share = evaluate(parseRule(constraints), ({ name, values: [label, value] }) => {
    if (name !== "label") return "some";
    return all[label?.text ?? ""] === value?.text ? "all" : "none";
  });
  if (share === "none") {
    remarks.push(note(constraints, `Traefik ignores ${key}, so it gets no route`));
  }
  if (share === "some") {
    remarks.push(todo(constraints, `cannot tell whether this admits ${key}, so it gets no route`));
  }
  return share === "all";
}
