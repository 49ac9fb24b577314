// Members publish their unique indexes, so that a release which lacks one can warn.
import type { StoreError } from "../core/errors.ts";
import type { KindRules } from "./kind-rules.ts";
import type { Put } from "./row.ts";
import type { Rows } from "./view.ts";

/**
 * An internal kind. Each object's ID is the name of an application kind, and its value is a list of
 * {@link PublishedIndex}.
 */
export const UNIQUE = "$unique";

/** A unique index, and the newest format of a release that had it. */
type PublishedIndex = readonly [index: string, format: number];

const NONE: readonly never[] = [];

/**
 * Caches the last published list that matched this program's unique indexes exactly, so that most
 * writes skip the comparison.
 */
const agreed = new WeakMap<KindRules, readonly PublishedIndex[]>();

function isAgreed(rows: Rows, kind: string, rules: KindRules): boolean {
  const published = publishedOf(rows, kind);
  if (agreed.get(rules) === published) return true;
  const isEqual =
    published.length === rules.unique.length &&
    published.every(([index, format]) => format === rules.format && rules.unique.includes(index));
  if (isEqual) agreed.set(rules, published);
  return isEqual;
}

function publishedOf({ tables }: Rows, kind: string): readonly PublishedIndex[] {
  return (tables.of(UNIQUE).get(kind)?.stored.value ?? NONE) as readonly PublishedIndex[];
}

function isRetired([index, format]: PublishedIndex, rules: KindRules): boolean {
  return format < rules.format || (rules.retired.includes(index) && !rules.unique.includes(index));
}

/**
 * Warns if this program does not check a published unique index. Only `strictSchemas` makes that a
 * refusal, because the release that had the index may be newer, or long gone.
 */
export function uniqueRefusal(rows: Rows, kind: string, rules: KindRules): StoreError | undefined {
  if (isAgreed(rows, kind, rules)) return undefined;
  for (const published of publishedOf(rows, kind)) {
    const [index] = published;
    if (rules.unique.includes(index) || isRetired(published, rules)) continue;
    const refusal = rules.warnings.warnOrRefuse({
      code: "unreadable",
      topic: `unique ${index}`,
      problem: `${kind} has the unique index ${index} in another release, and this program does not check it`,
      advice: `Update this member; or, if the rule no longer applies, add retired: ["${index}"] to the kind`,
    });
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/** The unique indexes of this program that are not published yet. */
export function unpublishedIndexes(rows: Rows, kind: string, rules: KindRules): readonly string[] {
  if (rules.unique.length === 0 || isAgreed(rows, kind, rules)) return NONE;
  return rules.unique.filter(
    (name) =>
      !publishedOf(rows, kind).some(([index, format]) => index === name && format >= rules.format),
  );
}

/** The change, if any, that publishes this program's indexes and removes the retired ones. */
export function publishUnique(rows: Rows, kind: string, rules: KindRules): readonly Put[] {
  if (isAgreed(rows, kind, rules)) return NONE;
  const before = publishedOf(rows, kind);
  const kept = before.filter((each) => !isRetired(each, rules));
  const added = unpublishedIndexes(rows, kind, rules).map((index) => [index, rules.format]);
  if (added.length === 0 && kept.length === before.length) return [];
  return [{ kind: UNIQUE, id: kind, format: 1, value: [...kept, ...added] }];
}
