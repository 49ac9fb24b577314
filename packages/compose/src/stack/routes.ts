import { domainToASCII } from "node:url";
import { secretsInLabels } from "../model/route-secrets.ts";
import type { Service } from "../model/service.ts";
import { suggest } from "../shapes/suggest.ts";
import { parseBytes, parseDuration } from "../units.ts";
import type { ServiceContext } from "./context.ts";
import type { Diagnostics } from "./diagnostics.ts";

interface Key {
  /** Returns the value of the label, or undefined if the text is wrong. */
  readonly read: (text: string) => string | undefined;
  readonly expected: string;
}

const HOST: Key = {
  read: (text) => {
    const name = /[\s/:*?#@\\]/.test(text) ? "" : domainToASCII(text).replace(/\.$/, "");
    return /^[a-z\d-]+(?:\.[a-z\d-]+)*$/.exec(name)?.[0];
  },
  expected: "a host name such as shop.example.com, without scheme, port, path or `*`",
};
const HOST_OR_WILDCARD: Key = {
  read: (text) => {
    const star = text.startsWith("*.") ? "*." : "";
    const name = HOST.read(text.slice(star.length));
    return name && star + name;
  },
  expected: 'a host name such as shop.example.com or "*.example.com", without scheme, port or path',
};
const SECRET: Key = { read: (text) => text, expected: "the name of a secret" };

const KEYS: Readonly<Record<string, Key>> = {
  host: HOST_OR_WILDCARD,
  port: {
    read: (text) => (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535 ? text : undefined),
    expected: "the port on which the service listens, from 1 to 65535",
  },
  path: {
    read: (text) =>
      /^(?:\/[\w.~@:+,=-]+)*\/?$/.test(text) ? text.replace(/(?<=.)\/$/, "") : undefined,
    expected: "a prefix such as /api, without patterns",
  },
  protocol: {
    read: (text) => /^(?:http|h2c)$/.exec(text)?.[0],
    expected: "`http`, or `h2c` for gRPC",
  },
  redirect: HOST,
  tls: { read: (text) => /^(?:true|false)$/.exec(text)?.[0], expected: "`true` or `false`" },
  max_body: {
    read: (text) => ((parseBytes(text) ?? 0) > 0 ? String(parseBytes(text)) : undefined),
    expected: "a size such as 10m",
  },
  hold: {
    read: (text) => {
      const seconds = Math.ceil((parseDuration(text) ?? -1e9) / 1e9);
      return seconds >= 0 && seconds <= 600 ? `${seconds}s` : undefined;
    },
    expected: "a duration such as 45s, up to 10m",
  },
  check: {
    read: (text) => /^\/(?!\/)[\w.~@:+,;=&?%/-]{0,254}$/.exec(text)?.[0],
    expected: "a path such as /up",
  },
  password: SECRET,
  certificate: SECRET,
  key: SECRET,
};

/** What other tools call the keys. */
const SYNONYMS: Readonly<Record<string, string>> = {
  domain: "host",
  hostname: "host",
  target: "port",
  prefix: "path",
  ssl: "tls",
  https: "tls",
  cert: "certificate",
  health: "check",
  healthcheck: "check",
  health_check: "check",
  auth: "password",
  max_body_size: "max_body",
};

/**
 * Translates `x-routes` to the labels `waggle.route.NUMBER.KEY`. The managers check how routes fit
 * together.
 */
export async function translateRoutes(context: ServiceContext): Promise<Record<string, string>> {
  const { project, service, files, report } = context;
  if (service["x-route"] !== undefined) {
    report.at("x-route").notice("has no effect: write `x-routes`");
  }
  if (service.deploy?.["x-routes"] !== undefined) {
    report.at("deploy", "x-routes").notice("has no effect here: move it out of `deploy`");
  }
  // As `docker stack deploy`, create the secrets that the user's own labels name.
  for (const [source, { name }] of Object.entries(project.model.secrets ?? {})) {
    if (secretsInLabels(service).includes(name)) await files.use("secret", { source }, report);
  }
  const written = service["x-routes"] ?? [];
  const items: readonly unknown[] = Array.isArray(written) ? written : [written];
  const labels: Record<string, string> = {};
  for (const [index, item] of items.entries()) {
    const at = Array.isArray(written) ? report.at("x-routes", index) : report.at("x-routes");
    for (const [key, value] of await readRoute(context, item, at)) {
      labels[`waggle.route.${index + 1}.${key.replace("_", "-")}`] = value;
    }
  }
  return labels;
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
    const text = ["string", "number", "boolean"].includes(typeof given) ? String(given) : "";
    const value = text === "" ? undefined : key?.read(text);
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
  for (const name of ["port", "protocol", "max_body", "hold", "check", "password"]) {
    if (has("redirect") && has(name)) at.at(name).refuse("remove it: a redirect reaches no task");
  }
  if (!has("redirect") && !has("port")) values.set("port", onlyPort(context.service, at));
  return values;
}

function unknownKey(name: string): string {
  const meant = Object.hasOwn(SYNONYMS, name) ? SYNONYMS[name] : undefined;
  const known = meant ?? /"(.+)"/.exec(suggest(name, Object.keys(KEYS)))?.[1];
  return `a route has no such key. ${known ? `Write \`${known}\`` : `It has ${Object.keys(KEYS).join(", ")}`}`;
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
