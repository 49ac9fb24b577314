// Describes the change of any field of a spec, so that a new field needs no code here.
import { deepEqual } from "../../internal/deep-equal.ts";
import { bytesText } from "../../rules/format.ts";

/** Names for users where that of the field would be unclear. */
const WORDS: Readonly<Record<string, string>> = {
  allow: "allow list",
  appArmor: "AppArmor",
  args: "command",
  bodyBytesMax: "size limit",
  bundle: "content of its folder",
  capabilityAdd: "extra capabilities",
  capabilityDrop: "dropped capabilities",
  compress: "compression",
  command: "entrypoint",
  dir: "working directory",
  engineNetwork: "network mode",
  hosts: "extra hosts",
  nanoCpus: "CPUs",
  registryAuth: "registry login",
  restart: "restart policy",
  rollback: "rollback settings",
  seLinux: "SELinux",
  tls: "TLS",
  update: "update settings",
};

/** The values of these fields can hold secrets, or are digests. */
const HIDDEN: ReadonlySet<string> = new Set([
  ...["command", "args", "test", "registryAuth", "labels", "options", "driverOptions"],
  ...["profile", "bundle", "content", "password", "certificate", "key", "responseHeaders"],
]);

/** Users choose the keys of these fields. */
const MAPS: ReadonlySet<string> = new Set([
  "labels",
  "options",
  "driverOptions",
  "sysctls",
  "responseHeaders",
]);

type Fields = Readonly<Record<string, unknown>>;

export function fieldName(field: string): string {
  const words = field.replace(/(?:Ms|Bytes)$/, "").replace(/[A-Z]/g, " $&");
  return WORDS[field] ?? words.toLowerCase();
}

/**
 * One line for each difference, such as `limits: memory 512 MiB → 1 GiB`. Values and keys follow
 * the colon, where the dashboard cuts a line for users of other stacks.
 */
export function fieldChanges(subject: string, field: string, a: unknown, b: unknown): string[] {
  const isOpaque = HIDDEN.has(field) && !isRecord(a ?? b);
  return changesOf(field, a, b).map((text) => `${subject}${isOpaque ? "" : ":"} ${text}`);
}

function changesOf(field: string, a: unknown, b: unknown): string[] {
  if (deepEqual(a, b)) return [];
  if (isRecord(a ?? b)) return recordChanges(field, a as Fields, b as Fields);
  const isList = Array.isArray(a ?? b);
  // The options of a tmpfs and of DNS are lists of flags.
  if (HIDDEN.has(field) && !(isList && field === "options")) {
    return [isEmpty(a) && b !== undefined ? "is added" : isEmpty(b) ? "is removed" : "changes"];
  }
  if (isList) return listChanges(a as unknown[], b as unknown[]);
  return [`${valueText(field, a)} → ${valueText(field, b)}`];
}

function recordChanges(field: string, a: Fields | undefined, b: Fields | undefined): string[] {
  const [left, right] = [new Map(Object.entries(a ?? {})), new Map(Object.entries(b ?? {}))];
  return Object.keys({ ...a, ...b }).flatMap((key) => {
    const [old, next] = [left.get(key), right.get(key)];
    if (MAPS.has(field)) return changesOf(field, old, next).map((text) => `${key} ${text}`);
    // A record that comes or goes has zeros in the fields that the user has not set.
    if ((a === undefined || b === undefined) && isEmpty(old ?? next)) return [];
    return changesOf(key, old, next).map((text) => `${fieldName(key)} ${text}`);
  });
}

function listChanges(a: readonly unknown[] = [], b: readonly unknown[] = []): string[] {
  const [old, next] = [new Set(a.map(itemText)), new Set(b.map(itemText))];
  const lines = [
    ...[...old].filter((item) => !next.has(item)).map((item) => `${item} is removed`),
    ...[...next].filter((item) => !old.has(item)).map((item) => `${item} is added`),
  ];
  return lines.length === 0 && old.size > 0 ? ["order changes"] : lines;
}

function itemText(item: unknown): string {
  if (!isRecord(item)) return String(item);
  const fields = Object.entries(item).filter(([, value]) => value !== undefined);
  const texts = fields.map(([key, value]) => `${fieldName(key)} ${valueText(key, value)}`);
  return `(${texts.join(", ")})`;
}

function valueText(field: string, value: unknown): string {
  if (typeof value === "boolean") return value ? "on" : "off";
  if (typeof value !== "number") return isEmpty(value) ? "unset" : String(value);
  if (field.endsWith("Ms")) return `${value / 1_000} s`;
  if (field === "mode") return `0${value.toString(8)}`;
  if (!/Bytes|Cpus/.test(field)) return String(value);
  if (value === 0) return "unset";
  if (field === "nanoCpus") return String(value / 1e9);
  // Rounded, two sizes could look the same.
  if (value % 2 ** 28 === 0) return bytesText(value);
  return value % 2 ** 20 === 0 ? `${value / 2 ** 20} MiB` : `${value} bytes`;
}

function isRecord(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isEmpty(value: unknown): boolean {
  return Array.isArray(value) ? value.length === 0 : !value;
}
