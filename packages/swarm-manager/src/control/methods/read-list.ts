import type { IndexName, ObjectKind, ObjectOf, SwarmObject, View } from "@waggle/swarm-state";
import type { Page } from "../api.ts";

/** All objects that may match one filter. */
export interface Candidates<T> {
  /**
   * Their number. 0 if it is unknown before they are read: prefixes of ids and names, which usually
   * match few.
   */
  readonly size: number;
  /**
   * Lists that are sorted by id and have no object in common. They may leave out ids up to `after`.
   */
  readonly lists: (after: string) => readonly Iterable<T>[];
}

export interface ListRequest<T> extends Page {
  /** One item per filter; `undefined` for filters that were not given. */
  readonly candidates: readonly (Candidates<T> | undefined)[];
  /** Checks all filters. */
  readonly matches: (object: T) => boolean;
}

/**
 * Lists objects by scanning the candidates of the most selective filter. The result is sorted by id
 * only if a page is requested.
 */
export function readList<K extends ObjectKind>(
  view: View,
  kind: K,
  { candidates, matches, after = "", limit = Infinity }: ListRequest<ObjectOf<K>>,
): ObjectOf<K>[] {
  let found: ObjectOf<K>[] = [];
  /** Greater ids do not fit on the page. */
  let lastId: string | undefined;
  for (const list of smallestCandidateSet(view, kind, candidates).lists(after)) {
    const end = found.length + limit;
    for (const object of list) {
      if (lastId !== undefined && object.id > lastId) break;
      if (object.id > after && matches(object) && found.push(object) === end) break;
    }
    if (found.length < 2 * limit) continue;
    found = found.sort(byId).slice(0, limit);
    lastId = found.at(-1)?.id;
  }
  return limit === Infinity && after === "" ? found : found.sort(byId).slice(0, limit);
}

/** The candidates of the most selective filter; without filters, all objects. */
export function smallestCandidateSet<K extends ObjectKind>(
  view: View,
  kind: K,
  candidates: ListRequest<ObjectOf<K>>["candidates"],
): Candidates<ObjectOf<K>> {
  const [fewest] = candidates.filter((each) => each !== undefined).sort((a, b) => a.size - b.size);
  return fewest ?? { size: view.count(kind), lists: (after) => [view.list(kind, after)] };
}

export function byId(a: SwarmObject, b: SwarmObject): number {
  return a.id < b.id ? -1 : 1;
}

/** Objects with any of the keys in an index. No object may have two of them. */
export function withAnyKey<K extends ObjectKind>(
  view: View,
  kind: K,
  index: IndexName,
  keys: Iterable<string> | undefined,
): Candidates<ObjectOf<K>> | undefined {
  if (keys === undefined) return undefined;
  const unique = [...new Set(keys)];
  return {
    size: unique.reduce((sum, key) => sum + view.countBy(kind, index, key), 0),
    lists: (after) => unique.map((key) => view.listBy(kind, index, key, after)),
  };
}

/** Objects whose id starts with one of the prefixes. */
export function withIdPrefix<K extends ObjectKind>(
  view: View,
  kind: K,
  prefixes: readonly string[] | undefined,
): Candidates<ObjectOf<K>> | undefined {
  function* list(prefix: string, after: string): Generator<ObjectOf<K>> {
    const exact = view.get(kind, prefix);
    if (exact !== undefined) yield exact;
    // Ids are sorted, and a longer id with the prefix is greater than the prefix itself.
    for (const object of view.list(kind, after > prefix ? after : prefix)) {
      if (!object.id.startsWith(prefix)) return;
      yield object;
    }
  }
  if (prefixes === undefined) return undefined;
  return {
    size: 0,
    lists: (after) => removeRedundantPrefixes(prefixes).map((prefix) => list(prefix, after)),
  };
}

/** Objects whose name starts with one of the prefixes, in any case. */
export function withNamePrefix<K extends ObjectKind>(
  view: View,
  kind: K,
  prefixes: readonly string[] | undefined,
): Candidates<ObjectOf<K>> | undefined {
  // The empty prefix also matches nodes without a name, which are not in the index.
  if (prefixes === undefined || prefixes.includes("")) return undefined;
  const folded = removeRedundantPrefixes(prefixes.map((prefix) => prefix.toLowerCase()));
  return {
    size: 0,
    lists: () => folded.map((prefix) => [...view.listByNamePrefix(kind, prefix)].sort(byId)),
  };
}

/** Sorts prefixes and leaves out those that start with another one. So no object is found twice. */
function removeRedundantPrefixes(prefixes: readonly string[]): readonly string[] {
  const kept: string[] = [];
  for (const prefix of [...prefixes].sort()) {
    const last = kept.at(-1);
    if (last === undefined || !prefix.startsWith(last)) kept.push(prefix);
  }
  return kept;
}
