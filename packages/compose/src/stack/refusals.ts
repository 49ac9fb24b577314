// Maps the managers' validation errors, which refer to the stack spec, back to lines of the
// project.
import type { Notice } from "../errors.ts";
import type { Diagnostics } from "./diagnostics.ts";

/** An object of the stack. The objects of one kind are in the order of the spec. */
export interface StackObject {
  readonly kind: "service" | "network" | "secret" | "config";
  /** Such as `shop_api`. */
  readonly name: string;
  readonly spec: object;
  readonly report: Diagnostics;
}

/** The keys of a service, by the fields that they become. */
const KEYS_OF_FIELDS: Readonly<Record<string, string>> = {
  args: "command",
  command: "entrypoint",
  configs: "configs",
  dependson: "depends_on",
  devices: "devices",
  env: "environment",
  healthcheck: "healthcheck",
  hosts: "extra_hosts",
  labels: "labels",
  mounts: "volumes",
  networks: "networks",
  ports: "ports",
  prestart: "pre_start",
  secrets: "secrets",
  sysctls: "sysctls",
};

/** Such as `request.spec.services[3].spec.task.container.env: expected …`. */
const BY_FIELD =
  /^(?:request\.)?spec\.(service|network|secret|config)s(?:\[(\d+)])?(\S*?):? (.*)/is;
/** Such as `service shop_api: …`. */
const BY_NAME = /^(service|network|secret|config) (\S+?)(?:-pre-start-\d+)?: (.*)/s;
const ABOUT_PORT = /^published port \d/;
const TOO_MANY = /^the stack has \d+ (service|network|secret|config)s/;
const TOO_LARGE = /^the (?:request body|object|transaction) .*\d (?:bytes|values)/;

/**
 * Attaches the source location to an error message from the managers. Returns `undefined` if it
 * names no part of the project.
 */
export function locateRefusal(parts: readonly StackObject[], message: string): Notice | undefined {
  const text = message.replace(/^rpc error: code = \w+ desc = /, "").replace(/\.$/, "");
  const all = (kind: string): StackObject[] =>
    parts.filter((part) => part.kind === kind.toLowerCase());
  const [, kind, index, fields = "", problem = ""] = BY_FIELD.exec(text) ?? [];
  if (kind !== undefined && index !== undefined) {
    return atField(all(kind)[Number(index)], fields)?.describe(problem);
  }
  if (kind !== undefined) {
    const tooMany = `the stack has ${all(kind).length} ${kind}s, ${problem.replace(/^expected \D*/, "more than ").replace(/ items$/, "")}: divide it`;
    return all(kind).at(-1)?.report.describe(tooMany);
  }
  const [, counted] = TOO_MANY.exec(text) ?? [];
  if (counted !== undefined) return all(counted).at(-1)?.report.describe(text);
  const [, namedKind = "", name, rest = ""] = BY_NAME.exec(text) ?? [];
  const named = all(namedKind).find((part) => part.name === name);
  if (named !== undefined) {
    return (ABOUT_PORT.test(rest) ? named.report.at("ports") : named.report).describe(rest);
  }
  if (TOO_LARGE.test(text)) return atLargest(parts, text);
  const words = text.split(/[^\w-]+/);
  const [first] = words.flatMap((word) => parts.find((part) => part.name === word) ?? []);
  return first?.report.describe(text);
}

function atField(part: StackObject | undefined, fields: string): Diagnostics | undefined {
  const words = fields.toLowerCase().split(/\W+/);
  const field = words.find((word) => Object.hasOwn(KEYS_OF_FIELDS, word));
  return field === undefined ? part?.report : part?.report.at(KEYS_OF_FIELDS[field] ?? field);
}

/**
 * Attributes a size error to the largest object. The limit of a request also counts the content of
 * secrets and configs. That of a revision does not.
 */
function atLargest(parts: readonly StackObject[], text: string): Notice | undefined {
  const countsFiles = /^the request body .* bytes/.test(text);
  const [largest] = parts
    .filter(({ kind }) => countsFiles || kind === "service")
    .map(({ spec, report }) => ({ report, size: JSON.stringify(spec).length }))
    .sort((a, b) => b.size - a.size);
  return largest?.report.describe(
    `the stack is too large (${text}), and this is its largest part. Divide the stack, or mount large files by their folder if they are not secret`,
  );
}
