// Traefik reads the same tree of settings from labels, flags, variables and files. Here, each of
// these becomes a flat map with keys such as `http.routers.web.rule`.
import type { Notice, SourceLocation } from "../errors.ts";
import type { VariableReference } from "../model/project.ts";

/** One value of Traefik's configuration. */
export interface Setting {
  /** The whole name as it is written, such as that of the label. */
  readonly name: string;
  readonly value: string;
  readonly place: SourceLocation | undefined;
  readonly references?: readonly VariableReference[] | undefined;
}

/** Settings by their keys, which are in lower case. */
export type Settings = ReadonlyMap<string, Setting>;

/** A difference between the routes and what Traefik did. It never quotes a password. */
export interface Remark extends Notice {
  /** Whether the user has to decide or change something before deploying. */
  readonly needsEdit: boolean;
}

/** Creates a remark that only informs. */
export function note({ name, place }: Pick<Setting, "name" | "place">, text: string): Remark {
  return { message: `${name}: ${text}.`, place, needsEdit: false };
}

/** Creates a remark on which the user has to act. */
export function todo(setting: Pick<Setting, "name" | "place">, text: string): Remark {
  return { ...note(setting, text), needsEdit: true };
}

/** The settings at and below a key, without that prefix. The key itself becomes empty. */
export function below(settings: Settings, prefix: string): Settings {
  return new Map(
    [...settings]
      .filter(([key]) => `${key}.`.startsWith(`${prefix}.`))
      .map(([key, setting]) => [key.slice(prefix.length + 1), setting]),
  );
}

/** Groups settings by the first part of their keys. */
export function byName(settings: Settings): Map<string, Settings> {
  const groups = new Map<string, Map<string, Setting>>();
  for (const [key, setting] of settings) {
    const [name = "", ...rest] = key.split(".");
    groups.getOrInsert(name, new Map()).set(rest.join("."), setting);
  }
  return groups;
}

/** The first setting of a group, which stands for it in a remark. */
export function firstOf(settings: Settings): Setting {
  return [...settings.values()][0] ?? { name: "", value: "", place: undefined };
}

/** The items of a list with commas. */
export function itemsOf(setting: Setting | undefined): string[] {
  return (setting?.value ?? "").split(",").flatMap((item) => item.trim() || []);
}

/** Reads a boolean as Go does. */
export function isTrue(setting: Setting | undefined): boolean {
  return /^(?:1|t|true)$/i.test(setting?.value.trim() ?? "");
}

/** Whether a group of options, such as `tls`, is present and not switched off. */
export function isEnabled(group: Settings): boolean {
  return group.size > 0 && /^(?:true)?$/i.test(group.get("")?.value ?? "");
}

/**
 * Whether a reference has the letter case of the name in a setting, such as `Auth` in
 * `middlewares.Auth.basicAuth.users`. Traefik ignores the case of options, but not that of names.
 */
export function isSpelledAsIn({ name }: Setting, section: string, reference: string): boolean {
  const written = new RegExp(`\\b${section}\\.([^.]+)`, "i").exec(name)?.[1];
  return written === undefined || written === reference.replace(/@.*/, "");
}

/** Escapes a text for a Compose file. */
export function escaped(text: string): string {
  return text.replaceAll("$", () => "$$");
}

/**
 * Returns a value for a Compose file, with its references to variables restored. `part` selects a
 * piece of it. A reference that reaches beyond the piece stays replaced.
 */
export function asWritten(
  { value, references = [] }: Setting,
  part: string = value,
  start: number = value.indexOf(part),
): string {
  if (start < 0) return escaped(part);
  const end = start + part.length;
  let [result, done] = ["", start];
  for (const reference of references) {
    const referenceEnd = reference.start + (reference.value?.length ?? 0);
    if (reference.start < start || referenceEnd > end) continue;
    result += escaped(value.slice(done, reference.start)) + reference.written;
    done = referenceEnd;
  }
  return result + escaped(value.slice(done, end));
}
