// Reads the labels of the services that Traefik would look at.
import { ComposeError } from "../errors.ts";
import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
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
import { fromVersion1 } from "./version-1.ts";

/** A service with labels of Traefik. */
export interface LabelledService {
  readonly key: string;
  readonly service: Service;
  readonly isProxy: boolean;
  /** Without `traefik.` in their keys. */
  readonly labels: Settings;
}

/** The labels that other files translate, or that only tell Traefik how to reach a container. */
const KNOWN =
  /^(?:http\.(?:routers|services|middlewares)\.|enable$|(?:docker|swarm)\.(?:network|lbswarm)$)/;

/** Whether Traefik reads a label. */
export function isTraefikLabel(name: string): boolean {
  return /^traefik\./i.test(name);
}

/**
 * Reads `labels` and `deploy.labels` of a service.
 * @throws ComposeError `variable`, if a label of an application needs a variable that is not set.
 */
export function readLabels(
  project: Project,
  key: string,
  service: Service,
  isProxy: boolean,
): LabelledService {
  const labels = new Map<string, Setting>();
  for (const [section, values] of [
    [["labels"], service.labels],
    [["deploy", "labels"], service.deploy?.labels],
  ] as const) {
    for (const [name, value] of Object.entries(values ?? {})) {
      if (!isTraefikLabel(name)) continue;
      const path = ["services", key, ...section, name];
      const [place, references] = [project.locate(path), project.referencesAt?.(path)];
      const isMissing = (text?: string): boolean =>
        text === undefined || (text === "" && value.includes("``"));
      const unset = references?.find((each) => isMissing(each.value) && each.start >= 0);
      if (unset !== undefined && !isProxy) {
        const message = `${name} needs ${unset.written}, which has no value. The routes depend on it: set it, or name its file with --env-file.`;
        throw new ComposeError("variable", message, place);
      }
      labels.set(name.slice("traefik.".length).toLowerCase(), { name, value, place, references });
    }
  }
  return { key, service, isProxy, labels: fromVersion1(key, labels) };
}

/** Whether Traefik uses the labels of a service. Adds the reason if it does not. */
export function isExposed(
  { key, service, labels, isProxy }: LabelledService,
  proxy: Proxy | undefined,
  remarks: Remark[],
): boolean {
  const option = (name: string): Setting | undefined =>
    ["providers.docker", "providers.swarm", "docker"].flatMap(
      (prefix) => proxy?.settings.get(`${prefix}.${name}`) ?? [],
    )[0];
  const enable = labels.get("enable") ?? option("exposedbydefault");
  const routers = isProxy ? new Map() : below(labels, "http.routers");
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

/** Names the labels that belong to no HTTP router, service or middleware. */
export function remarksOnOtherLabels({ labels }: LabelledService): Remark[] {
  return [...labels]
    .filter(([key]) => !KNOWN.test(key))
    .map(([key, label]) => {
      if (/^(?:tcp|udp)\./.test(key)) {
        return todo(label, "routes carry only HTTP. Publish the port instead");
      }
      return /^(?:http|tls)\./.test(key)
        ? todo(label, "not translated")
        : note(label, "not needed");
    });
}
