import type { SourceLocation } from "../errors.ts";
import { secretsInLabels } from "../model/route-secrets.ts";
import type { Service } from "../model/service.ts";
import type { ServiceContext } from "./context.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { KEYS, labelValueOf, SECRET, TASK_KEYS, unknownKey } from "./route-keys.ts";

/**
 * Translates `x-routes` to the labels `waggle.route.NUMBER.KEY`. The managers check how routes fit
 * together.
 */
export async function translateRoutes(context: ServiceContext): Promise<Record<string, string>> {
  const { project, service, files, report } = context;
  if (service["x-route"] !== undefined) {
    report.at("x-route").refuse("has no effect: write `x-routes`");
  }
  if (service.deploy?.["x-routes"] !== undefined) {
    report.at("deploy", "x-routes").refuse("has no effect here: move it out of `deploy`");
  }
  // As `docker stack deploy`, create the secrets that the user's own labels name.
  for (const [source, { name }] of Object.entries(project.model.secrets ?? {})) {
    if (secretsInLabels(service).includes(name)) await files.use("secret", { source }, report);
  }
  const written = service["x-routes"] ?? [];
  const items: readonly unknown[] = Array.isArray(written) ? written : [written];
  const labels: Record<string, string> = {};
  const unchecked: string[] = [];
  const seen = new Map<string, SourceLocation | undefined>();
  for (const [index, item] of items.entries()) {
    const at = Array.isArray(written) ? report.at("x-routes", index) : report.at("x-routes");
    const route = await readRoute(context, item, at);
    const address = `${route.get("host")}${route.get("path") ?? "/"}`;
    const earlier = seen.get(address);
    if (earlier !== undefined && route.has("host")) {
      at.refuse(repeated(address, earlier, project.locate(at.path)));
    }
    seen.set(address, project.locate(at.path));
    if (route.get("check") === "false") {
      route.delete("check");
      unchecked.push(address);
    }
    for (const [key, value] of route) {
      labels[`waggle.route.${index + 1}.${key.replace("_", "-")}`] = value;
    }
  }
  if (unchecked.length > 0) labels["waggle.unchecked-routes"] = unchecked.join(" ");
  return labels;
}

/** Advice on a route that a service has twice. Compose appends the list of a later file. */
function repeated(
  address: string,
  first: SourceLocation,
  second: SourceLocation | undefined,
): string {
  return first.file === second?.file
    ? `the route ${address} is already in line ${first.line}. Remove one of them`
    : `the route ${address} is already in ${first.file}:${first.line}, and this list is added to that one. To replace it, write \`x-routes: !override\` here, and list all routes of the service`;
}

async function readRoute(
  context: ServiceContext,
  item: unknown,
  at: Diagnostics,
): Promise<Map<string, string>> {
  const values = new Map<string, string>();
  const fields = typeof item === "string" ? { host: item } : item;
  if (typeof fields !== "object" || fields === null || Array.isArray(fields)) {
    at.refuse("write a host name, or a mapping with `host` and `port`");
    return values;
  }
  for (const [name, given] of Object.entries(fields) as [string, unknown][]) {
    if (name.startsWith("x-")) continue;
    const key = Object.hasOwn(KEYS, name) ? KEYS[name] : undefined;
    const value = key && labelValueOf(key, given);
    if (key === undefined) at.at(name).refuse(unknownKey(name));
    else if (value === undefined) at.at(name).refuse(`write ${key.expected}`);
    else values.set(name, key === SECRET ? await secretName(context, value, at.at(name)) : value);
  }
  const has = (name: string): boolean => name in fields;
  // A mistyped key would cause further messages.
  if (values.size < Object.keys(fields).filter((name) => !name.startsWith("x-")).length) {
    return values;
  }
  if (!has("host")) at.refuse("add `host`");
  if (has("certificate") !== has("key")) at.refuse("name both `certificate` and `key`");
  if (has("certificate") && values.get("tls") === "false") {
    at.at("certificate").refuse("remove `tls: false`, or both `certificate` and `key`");
  }
  if (values.get("host")?.startsWith("*") && !has("certificate") && values.get("tls") !== "false") {
    at.refuse("add `certificate` and `key`: a wildcard gets no automatic certificate");
  }
  for (const name of TASK_KEYS) {
    if (has("redirect") && has(name)) at.at(name).refuse("remove it: a redirect reaches no task");
  }
  const [prefix = "", path = "/"] = [values.get("strip_prefix"), values.get("path")];
  if (prefix.length > 1 && prefix.startsWith("/") && !`${path}/`.startsWith(`${prefix}/`)) {
    at.at("strip_prefix").refuse(`write \`true\`, or a start of the route's path ${path}`);
  }
  if (!has("redirect") && !has("port")) values.set("port", onlyPort(context.service, at));
  return values;
}

/**
 * Resolves the secret that a route names. An error never quotes the value: it may be the password
 * itself.
 */
async function secretName(
  { project, files }: ServiceContext,
  source: string,
  at: Diagnostics,
): Promise<string> {
  if (Object.hasOwn(project.model.secrets ?? {}, source)) {
    return (await files.use("secret", { source }, at)).name;
  }
  at.refuse("write the name of a secret, and define it under the top-level key `secrets`");
  return "";
}

/** The port of the variable `PORT`, or else the only TCP port in `expose` and `ports`. */
function onlyPort({ environment, expose = [], ports = [] }: Service, at: Diagnostics): string {
  const declared = new Set([
    ...expose.filter((port) => !port.endsWith("/udp")).map((port) => port.replace("/tcp", "")),
    ...ports
      .filter(({ protocol }) => (protocol ?? "tcp") === "tcp")
      .map(({ target }) => String(target)),
  ]);
  const [first = ""] = declared;
  const port = KEYS["port"]?.read(environment?.["PORT"] ?? (declared.size === 1 ? first : ""));
  if (port === undefined) at.refuse("add `port`: the port on which the service listens");
  return port ?? "";
}
