// An older member reads a newer format if its schema accepts the value. That is wrong if the
// migration changes what a field means. So a member that has seen a migration change or remove a
// stored field records that with its next write, ahead of the objects.
import { BREAKING } from "./catalog.ts";
import type { KindRules } from "./kind-rules.ts";
import type { Put } from "./row.ts";
import type { Rows } from "./view.ts";

/** The change, if any, that records the breaking formats which this member knows. */
export function publishBreaking({ tables }: Rows, kind: string, rules: KindRules): Put[] {
  const recorded = (tables.of(BREAKING).get(kind)?.stored.value ?? []) as readonly number[];
  const value = [...rules.breakingFormats];
  if (value.every((format) => recorded.includes(format))) return [];
  return [{ kind: BREAKING, id: kind, format: 1, value }];
}
