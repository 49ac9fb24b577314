// An older member reads a newer format if its schema accepts the value. That is wrong if the
// migration changes what a field means. So a member that has seen a migration change or remove a
// stored field records that with its next write, ahead of the objects.
import type { KindRules } from "./kind-rules.ts";
import type { Put } from "./row.ts";
import type { Rows } from "./view.ts";

/**
 * An internal kind. Each object's ID is the name of an application kind, and its value is a list of
 * formats. Snapshots are sorted by kind, so it precedes the objects there too.
 */
export const BREAKING = "$breaking";

/** The change, if any, that records the breaking formats which this member knows. */
export function publishBreaking({ tables }: Rows, kind: string, rules: KindRules): Put[] {
  const recorded = (tables.of(BREAKING).get(kind)?.stored.value ?? []) as readonly number[];
  const value = [...rules.breakingFormats];
  if (value.every((format) => recorded.includes(format))) return [];
  return [{ kind: BREAKING, id: kind, format: 1, value }];
}
