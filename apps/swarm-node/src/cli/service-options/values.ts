// Readers of the values of options, in Docker's notation. They throw InvalidArgumentError.
import { InvalidArgumentError } from "commander";
import { OPTION_SECONDS_MAX } from "../../limits.ts";
import { readDurationMs } from "../arguments.ts";

const PORT_MAX = 65_535;

export interface Reader<T> {
  (text: string): T;
  /** All valid values, if they are few. */
  readonly choices?: readonly string[];
}

export function refuse(message: string): never {
  throw new InvalidArgumentError(message);
}

export function oneOf<const T extends string>(...choices: readonly T[]): Reader<T> {
  const read = (text: string): T =>
    choices.find((choice) => choice === text) ??
    refuse(`Allowed choices are ${choices.join(", ")}.`);
  return Object.assign(read, { choices });
}

export function count(text: string): number {
  return /^\d{1,9}$/.test(text) ? Number(text) : refuse("it must be a whole number, 0 or greater.");
}

export function integer(text: string): number {
  return /^-?\d{1,15}$/.test(text) ? Number(text) : refuse("it must be a whole number.");
}

export function ratio(text: string): number {
  return /^(0?\.\d+|0|1(\.0+)?)$/.test(text) ? Number(text) : refuse("it must be from 0 to 1.");
}

export function port(text: string): number {
  const isPort = /^\d{1,5}$/.test(text) && Number(text) <= PORT_MAX;
  return isPort ? Number(text) : refuse(`a port is a number from 0 to ${PORT_MAX}.`);
}

/** Returns nanoseconds. A number without a unit is seconds. */
export function duration(text: string): number {
  const ms = readDurationMs(/^[\d.]+$/.test(text) ? `${text}s` : text);
  if (ms !== undefined && ms < OPTION_SECONDS_MAX * 1_000) return Math.round(ms * 1e6);
  return refuse(
    `it must be a number of seconds or have units, such as 2.5 or 1m30s, and be less than ${OPTION_SECONDS_MAX} s.`,
  );
}

/** Returns billionths of a CPU. */
export function cpus(text: string): number {
  const isValid = /^(\d{1,6}|\d{0,6}\.\d{1,9})$/.test(text);
  return isValid ? Math.round(Number(text) * 1e9) : refuse("it must be a number such as 2 or 0.5.");
}

/** Parses a size. All units are powers of 1,024: `512m`, `512MB` and `512MiB` are the same. */
export function bytes(text: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?) ?(?:([kmgtp])(?:i?b)?|b)?$/i.exec(text) ?? [];
  const size = Math.floor(Number(amount) * 1024 ** " kmgtp".indexOf(unit?.toLowerCase() ?? " "));
  return Number.isSafeInteger(size) ? size : refuse("it must be a size such as 512m or 2g.");
}

export function fileMode(text: string): number {
  const isValid = /^0?[0-7]{1,4}$/.test(text);
  return isValid ? Number.parseInt(text, 8) : refuse("a mode is an octal number, such as 0440.");
}

/** A field without a value is true. */
function boolean(text: string | undefined): boolean {
  if (text === undefined || /^(1|t|true)$/i.test(text)) return true;
  return /^(0|f|false)$/i.test(text) ? false : refuse(`"${text}" is not true or false.`);
}

/** Splits `key=value` at the first `=`. */
export function splitPair(text: string): readonly [key: string, value: string | undefined] {
  const [key = "", ...rest] = text.split("=");
  if (key === "") refuse(`"${text}" has no key: write key=value.`);
  return [key, rest.length === 0 ? undefined : rest.join("=")];
}

/** Reads labels: `key=value`, or `key` for an empty value. The node decides about an empty key. */
export function pairs(labels: readonly string[]): Record<string, string> {
  const parts = labels.map((label) => label.split("="));
  return Object.fromEntries(parts.map(([key = "", ...value]) => [key, value.join("=")]));
}

/**
 * For each key, the part of an object that it sets. Keys with aliases are written as `source|src`.
 */
export interface Fields<T> {
  readonly texts: Readonly<Record<string, (text: string) => T>>;
  readonly switches?: Readonly<Record<string, (isOn: boolean) => T>>;
}

/** Reads `key=value,key=value`. As in CSV, a field with a comma is in double quotes. */
export function fields<T extends object>(text: string, { texts, switches = {} }: Fields<T>): T {
  const parts = [...text.matchAll(/"((?:[^"]|"")*)"|[^,]+/g)].map(([plain, quoted]) => {
    const [key, value] = splitPair(quoted?.replaceAll('""', '"') ?? plain);
    const isKey = ([names]: readonly [string, unknown]): boolean =>
      names.split("|").includes(key.trim().toLowerCase());
    const [, toggle] = Object.entries(switches).find(isKey) ?? [];
    if (toggle !== undefined) return toggle(boolean(value));
    const [, read] = Object.entries(texts).find(isKey) ?? [];
    if (read !== undefined) {
      return read(value ?? refuse(`${key} has no value: write ${key}=VALUE.`));
    }
    const known = Object.keys({ ...texts, ...switches }).map((names) => names.split("|")[0]);
    return refuse(`there is no field "${key}". The fields are ${known.join(", ")}.`);
  });
  return parts.reduce<unknown>(merge, {}) as T;
}

/** Merges objects at all depths, and joins lists. */
function merge(before: unknown, added: unknown): unknown {
  if (typeof before !== "object" || typeof added !== "object") return added;
  if (Array.isArray(before)) return before.concat(added);
  const merged = new Map<string, unknown>(Object.entries(before ?? {}));
  for (const [key, value] of Object.entries(added ?? {})) {
    merged.set(key, merge(merged.get(key), value));
  }
  return Object.fromEntries(merged);
}
