import type { ObjectSelection } from "@waggle/swarm-manager";
import { EngineApiError } from "./errors.ts";

/**
 * Parsed `filters`: values by key. An object must match every key, and for each key one of the
 * values.
 */
export type Filters = ReadonlyMap<string, readonly string[]>;

/**
 * Parses Docker's `filters` parameter: `{"key":{"value":true}}`, or the older `{"key":["value"]}`.
 * @throws EngineApiError 400 for any other format, or for a key that is not in `known`. Default:
 *   every key is known.
 */
export function parseFilters(query: URLSearchParams, known?: readonly string[]): Filters {
  const text = query.get("filters") ?? "";
  const filters = new Map<string, readonly string[]>();
  if (text === "") return filters;
  for (const [key, values] of Object.entries(parseObject(text))) {
    if (known?.includes(key) === false) throw new EngineApiError(400, `invalid filter '${key}'`);
    filters.set(key, valuesOf(key, values));
  }
  return filters;
}

function parseObject(text: string): object {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw new EngineApiError(400, "invalid filter", { cause });
  }
  if (typeof parsed !== "object" || Array.isArray(parsed)) {
    throw new EngineApiError(400, "invalid filter");
  }
  return parsed ?? {};
}

function valuesOf(key: string, values: unknown): readonly string[] {
  if (values === null) return [];
  if (Array.isArray(values) && values.every((value) => typeof value === "string")) return values;
  if (typeof values === "object" && !Array.isArray(values)) {
    if (Object.values(values).every((wanted) => wanted === true)) return Object.keys(values);
  }
  throw new EngineApiError(400, `invalid filter '${key}': expected {"VALUE":true} or ["VALUE"]`);
}

/** The filters `id`, `name` and `label`, which the control API answers from indexes. */
export function objectSelection(filters: Filters): ObjectSelection {
  return {
    idPrefixes: filterValues(filters, "id"),
    namePrefixes: filterValues(filters, "name"),
    labels: labelFilters(filters, "label"),
  };
}

/** The values of a filter. `undefined` if it has none: then everything matches. */
export function filterValues(filters: Filters, key: string): readonly string[] | undefined {
  const values = filters.get(key);
  return values?.length === 0 ? undefined : values;
}

/** The values of a filter that takes only the `known` words. */
export function filterWords<T extends string>(
  filters: Filters,
  key: string,
  known: readonly T[],
): readonly T[] | undefined {
  const words = filterValues(withKnownWords(filters, key, known), key);
  return words && known.filter((word) => words.includes(word));
}

/**
 * The values of a label filter, for the control API. In Docker's filters, `NAME=` matches every
 * value.
 */
export function labelFilters(filters: Filters, key: string): readonly string[] | undefined {
  return filterValues(filters, key)?.map((label) => label.replace(/^([^=]*)=$/, "$1"));
}

/** Whether one of the key's values matches. True if there is no filter with this key. */
export function matchesAny(
  filters: Filters,
  key: string,
  matches: (value: string) => boolean,
): boolean {
  const values = filters.get(key);
  return values === undefined || values.length === 0 || values.some(matches);
}

/** Whether all label filters match: `label` (the label exists) or `label=value`. */
export function matchesLabels(
  filters: Filters,
  key: string,
  labels: Readonly<Record<string, string>>,
): boolean {
  return (filters.get(key) ?? []).every((filter) => {
    const at = filter.indexOf("=");
    const name = at < 0 ? filter : filter.slice(0, at);
    const wanted = at < 0 ? "" : filter.slice(at + 1);
    const actual = Object.hasOwn(labels, name) ? labels[name] : undefined;
    return actual !== undefined && (wanted === "" || actual === wanted);
  });
}

/**
 * The same filters, with the values of `key` in lower case: the case of words such as `running`
 * does not matter.
 * @throws EngineApiError 500 with Docker's text for a value that is not in `known`.
 */
export function withKnownWords(filters: Filters, key: string, known: readonly string[]): Filters {
  const values = filters.get(key);
  if (values === undefined) return filters;
  const words = values.map((value) => {
    const word = value.toLowerCase();
    if (known.includes(word)) return word;
    throw new EngineApiError(500, `Invalid ${key} filter: '${value}'`);
  });
  return new Map(filters).set(key, words);
}

/** The id and name by which users refer to an object. */
export interface Named {
  readonly id: string;
  readonly name: string;
}

/** Returns the objects that match by full id, else by name, else by id prefix. */
export function matchByIdOrName<T extends Named>(objects: readonly T[], wanted: string): T[] {
  const exact = objects.find(({ id }) => id === wanted);
  if (exact !== undefined) return [exact];
  // An empty string matches neither objects without a name nor every id.
  const candidates = wanted === "" ? [] : objects;
  const named = candidates.filter(({ name }) => name === wanted);
  return named.length > 0 ? named : candidates.filter(({ id }) => id.startsWith(wanted));
}
