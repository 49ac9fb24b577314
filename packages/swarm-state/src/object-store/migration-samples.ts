// Detects nondeterministic migrations. Two runs in one process do not reveal a dependency on the
// time or the machine, so members publish hashes of some migrated values and compare them.
import { CursorIterable } from "../core/cursor-iterable.ts";
import type { TableReader } from "../core/table.ts";
import { MIGRATED } from "./catalog.ts";
import { hashOf } from "./conflicts.ts";
import type { KindRules } from "./kind-rules.ts";
import { MIGRATION_SAMPLES, MIGRATION_SAMPLES_KEPT } from "./limits.ts";
import type { Put, Row } from "./row.ts";
import { isArrayOrPlainObject } from "./values/fields.ts";
import type { Rows } from "./view.ts";

/**
 * An internal kind. Each object's ID is the name of an application kind, and its value is a list of
 * {@link Sample}.
 */
export const SAMPLES = "$samples";

/** Hashes of what was migrated by which code, and of the result. */
type Sample = readonly [key: number, result: number];

export function migratedRows(table: TableReader<Row>): Iterable<Row> {
  return new CursorIterable<Row>(table, () => table.keyed(...MIGRATED));
}

/** Returns a row that contradicts the published samples, or else the change that adds ours. */
export function compareSamples(
  { tables }: Rows,
  kind: string,
  rules: KindRules,
): { readonly differing?: Row; readonly change?: Put } {
  const published = (tables.of(SAMPLES).get(kind)?.stored.value ?? []) as readonly Sample[];
  const results = new Map(published);
  const own = new Map<number, number>();
  for (const row of migratedRows(tables.of(kind))) {
    const [key, result] = sampleOf(row, rules);
    if (result !== (results.get(key) ?? result)) return { differing: row };
    if (own.set(key, result).size === MIGRATION_SAMPLES) break;
  }
  if ([...own.keys()].every((key) => results.has(key))) return {};
  const value = [...published.filter(([key]) => !own.has(key)), ...own].slice(
    -MIGRATION_SAMPLES_KEPT,
  );
  return { change: { kind: SAMPLES, id: kind, format: 1, value } };
}

const samples = new WeakMap<Row, Sample>();

function sampleOf(row: Row, rules: KindRules): Sample {
  const known = samples.get(row);
  if (known !== undefined) return known;
  const { value } = row.shown;
  const names = [...new Set(fieldNamesOf(value))].sort();
  // The key includes the migration's source code and the field names, so that a fixed migration or
  // an extended schema is not compared with old samples.
  const key = hashOf(JSON.stringify([row.id, row.version, rules.migrationSource, names]));
  const sample = [key, hashOf(JSON.stringify(value, withSortedKeys))] as const;
  samples.set(row, sample);
  return sample;
}

function fieldNamesOf(value: unknown): string[] {
  if (!isArrayOrPlainObject(value)) return [];
  const own = Array.isArray(value) ? [] : Object.keys(value);
  return [...own, ...Object.values(value).flatMap(fieldNamesOf)];
}

function withSortedKeys(_key: string, part: unknown): unknown {
  if (!isArrayOrPlainObject(part) || Array.isArray(part)) return part;
  return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
}
