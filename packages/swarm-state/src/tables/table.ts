import type { SwarmObject } from "../objects/object.ts";
import { AnnotationIndex } from "./annotation-index.ts";
import { entriesToCompare, indexEntries, indexEntry, type IndexName } from "./index-keys.ts";
import { KeyIndex } from "./key-index.ts";
import { nameOf } from "./name-index.ts";
import { type IdCursor, SortedIds } from "./sorted-ids.ts";

/** Read access to the objects of one kind. */
export interface TableReader {
  get(id: string): SwarmObject | undefined;
  count(): number;
  ids(): IdCursor;
  /** The names of the objects, as normalised by `foldName`. May include names that no object has any more. */
  names(): IdCursor;
  /** Ids of the objects with this name, as normalised by `foldName`. */
  named(name: string): IdCursor;
  /** Ids of the objects with this key in the index. */
  keyed(index: IndexName, key: string): IdCursor;
  /** Number of the objects with this key in the index. */
  countKeyed(index: IndexName, key: string): number;
  /** The keys of the {@link AnnotationIndex}. May include keys that no task has any more. */
  annotations(): IdCursor;
}

/** The objects of one kind with their indexes. Does not validate: transactions do that before. */
export class Table implements TableReader {
  readonly #objects = new Map<string, SwarmObject>();
  readonly #ids = new SortedIds();
  readonly #names = new KeyIndex();
  readonly #sortedNames = new SortedIds();
  readonly #keys = new KeyIndex();
  readonly #annotations = new AnnotationIndex();

  get(id: string): SwarmObject | undefined {
    return this.#objects.get(id);
  }

  count(): number {
    return this.#objects.size;
  }

  ids(): IdCursor {
    return this.#ids.cursor();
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

  keyed(index: IndexName, key: string): IdCursor {
    return this.#keys.cursor(indexEntry(index, key));
  }

  countKeyed(index: IndexName, key: string): number {
    return this.#keys.count(indexEntry(index, key));
  }

  annotations(): IdCursor {
    return this.#annotations.keys();
  }

  /** Inserts or replaces an object. */
  put(object: SwarmObject): void {
    const before = this.#objects.get(object.id);
    this.#objects.set(object.id, object);
    if (before === undefined) this.#ids.add(object.id);
    this.#rename(object.id, before && nameOf(before), nameOf(object));
    this.#annotations.replace(before, object);
    if (before === undefined) {
      for (const entry of indexEntries(object)) this.#keys.add(entry, object.id);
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
    const before = this.#objects.get(id);
    if (before === undefined) return;
    this.#objects.delete(id);
    this.#ids.delete(id);
    this.#rename(id, nameOf(before), undefined);
    this.#annotations.replace(before, undefined);
    for (const entry of indexEntries(before)) this.#keys.delete(entry, id);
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
