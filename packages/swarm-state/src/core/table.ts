import { KeyIndex } from "./key-index.ts";
import { LargeMap } from "./large-map.ts";
import type { CoreObject, Indexing, Summary } from "./model.ts";
import { type IdCursor, NO_IDS, SortedIds } from "./sorted-ids.ts";
import { type KeyList, SortedKeys } from "./sorted-keys.ts";

/** The key as it is stored: a table has a single map for all of its indexes. */
export function indexEntry(index: string, key: string): string {
  return `${index}/${key}`;
}

/** Read access to the objects of one kind. */
export interface TableReader<O> {
  readonly indexing: Indexing<O>;
  get(id: string): O | undefined;
  count(): number;
  ids(reverse?: boolean): IdCursor;
  /** The names of the objects. May include names that no object has any more. */
  names(): IdCursor;
  /** Ids of the objects with this name. */
  named(name: string): IdCursor;
  /** Ids of the objects with this key in the index. */
  keyed(index: string, key: string, reverse?: boolean): IdCursor;
  /** The sorted index entries, if the table keeps them. May include stale ones. */
  keys(list: KeyList, reverse: boolean): IdCursor;
  /** Number of the objects with this key in the index. */
  countKeyed(index: string, key: string): number;
  /** The keys of the {@link Summary}. May include stale keys. */
  summary(): IdCursor;
}

/** The objects of one kind with their indexes. Does not validate: transactions do that before. */
export class Table<O extends CoreObject> implements TableReader<O> {
  readonly indexing: Indexing<O>;
  readonly #objects = new LargeMap<O>();
  readonly #ids = new SortedIds();
  readonly #names = new KeyIndex();
  readonly #sortedNames = new SortedIds();
  readonly #keys: KeyIndex;
  readonly #sortedKeys: SortedKeys | undefined;
  readonly #summary: Summary<O> | undefined;

  constructor(indexing: Indexing<O>) {
    this.indexing = indexing;
    this.#summary = indexing.createSummary?.();
    this.#sortedKeys = indexing.sortsKeys === true ? new SortedKeys() : undefined;
    this.#keys = new KeyIndex(this.#sortedKeys);
  }

  get(id: string): O | undefined {
    return this.#objects.get(id);
  }

  count(): number {
    return this.#ids.size;
  }

  ids(reverse = false): IdCursor {
    return this.#ids.cursor(reverse);
  }

  /** All ids, sorted. Much faster than a cursor. */
  copyIds(): readonly string[] {
    return this.#ids.toArray();
  }

  names(): IdCursor {
    return this.#sortedNames.cursor();
  }

  named(name: string): IdCursor {
    return this.#names.cursor(name);
  }

  keyed(index: string, key: string, reverse = false): IdCursor {
    return this.#keys.cursor(indexEntry(index, key), reverse);
  }

  keys(list: KeyList, reverse: boolean): IdCursor {
    return this.#sortedKeys?.cursor(list, reverse) ?? NO_IDS;
  }

  countKeyed(index: string, key: string): number {
    return this.#keys.count(indexEntry(index, key));
  }

  summary(): IdCursor {
    return this.#summary?.keys() ?? NO_IDS;
  }

  /** Inserts or replaces an object. */
  put(object: O): void {
    const { entriesOf, entriesToCompare, nameOf } = this.indexing;
    const before = this.#objects.get(object.id);
    this.#objects.set(object.id, object);
    if (before === undefined) this.#ids.add(object.id);
    this.#rename(object.id, before && nameOf?.(before), nameOf?.(object));
    this.#summary?.replace(before, object);
    if (before === undefined) {
      for (const entry of entriesOf(object)) this.#keys.add(entry, object.id);
      return;
    }
    const [old, entries] = entriesToCompare(before, object);
    if (old.length + entries.length === 0) return;
    const outdated = new Set(old);
    for (const entry of entries) if (!outdated.delete(entry)) this.#keys.add(entry, object.id);
    for (const entry of outdated) this.#keys.delete(entry, object.id);
  }

  /** Removes an object if it exists. */
  remove(id: string): void {
    const { entriesOf, nameOf } = this.indexing;
    const before = this.#objects.get(id);
    if (before === undefined) return;
    this.#objects.delete(id);
    this.#ids.delete(id);
    this.#rename(id, nameOf?.(before), undefined);
    this.#summary?.replace(before, undefined);
    for (const entry of entriesOf(before)) this.#keys.delete(entry, id);
  }

  #rename(id: string, from: string | undefined, to: string | undefined): void {
    if (from === to) return;
    if (from !== undefined) {
      this.#names.delete(from, id);
      if (this.#names.count(from) === 0) this.#sortedNames.delete(from);
    }
    if (to !== undefined) {
      if (this.#names.count(to) === 0) this.#sortedNames.add(to);
      this.#names.add(to, id);
    }
  }
}
