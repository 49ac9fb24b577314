import type { CoreObject, Indexing } from "./model.ts";
import { firstOf, follows, type IdCursor, unionOf } from "./sorted-ids.ts";
import type { KeyList } from "./sorted-keys.ts";
import { indexEntry, Table, type TableReader } from "./table.ts";

/**
 * Uncommitted writes on top of a table. Reads see both. The table below may change in the meantime.
 */
export class Overlay<O extends CoreObject> implements TableReader<O> {
  readonly indexing: Indexing<O>;
  readonly #below: TableReader<O>;
  readonly #written = new Map<string, O>();
  /**
   * `#written` with its indexes. Created when a reader needs them: most transactions only read
   * objects by id.
   */
  #indexed: Table<O> | undefined;
  /** Ids that were deleted here. They hide the object in the table below, as written ones do. */
  #deleted: Set<string> | undefined;

  constructor(below: TableReader<O>) {
    this.indexing = below.indexing;
    this.#below = below;
  }

  get(id: string): O | undefined {
    return (
      this.#written.get(id) ?? (this.#deleted?.has(id) === true ? undefined : this.#below.get(id))
    );
  }

  count(): number {
    let count = this.#below.count() + this.#written.size;
    for (const id of this.#hidden()) if (this.#below.get(id) !== undefined) count -= 1;
    return count;
  }

  ids(reverse = false): IdCursor {
    return this.#merged(this.#below.ids(reverse), (written) => written.ids(reverse), reverse);
  }

  names(): IdCursor {
    return this.#united((table) => table.names());
  }

  summary(): IdCursor {
    return this.#united((table) => table.summary());
  }

  named(name: string): IdCursor {
    return this.#merged(this.#below.named(name), (written) => written.named(name));
  }

  keyed(index: string, key: string, reverse = false): IdCursor {
    const cursorOf = (table: TableReader<O>): IdCursor => table.keyed(index, key, reverse);
    return this.#merged(cursorOf(this.#below), cursorOf, reverse);
  }

  keys(list: KeyList, reverse: boolean): IdCursor {
    return this.#united((table) => table.keys(list, reverse), reverse);
  }

  countKeyed(index: string, key: string): number {
    const written = this.#written.size === 0 ? 0 : this.#indexes().countKeyed(index, key);
    const below = this.#below.countKeyed(index, key);
    // Walks the shorter list. Otherwise, checking a unique key at each write takes quadratic time.
    const isKeyRare = below <= this.#written.size + (this.#deleted?.size ?? 0);
    let count = below + written;
    if (isKeyRare) {
      const ids = this.#below.keyed(index, key);
      for (let id = ids.after(""); id !== undefined; id = ids.after(id)) {
        if (this.#hides(id)) count -= 1;
      }
      return count;
    }
    const entry = indexEntry(index, key);
    for (const id of this.#hidden()) {
      const hidden = this.#below.get(id);
      if (hidden !== undefined && this.indexing.entriesOf(hidden).includes(entry)) count -= 1;
    }
    return count;
  }

  put(object: O): void {
    this.#deleted?.delete(object.id);
    this.#written.set(object.id, object);
    this.#indexed?.put(object);
  }

  remove(id: string): void {
    (this.#deleted ??= new Set()).add(id);
    this.#forget(id);
  }

  /** Discards the writes to `id`, so that reads see the table below again. */
  clear(id: string): void {
    this.#deleted?.delete(id);
    this.#forget(id);
  }

  #hidden(): readonly string[] {
    return [...this.#written.keys(), ...(this.#deleted ?? [])];
  }

  #hides(id: string): boolean {
    return this.#written.has(id) || this.#deleted?.has(id) === true;
  }

  #forget(id: string): void {
    this.#written.delete(id);
    if (this.#written.size === 0) this.#indexed = undefined;
    else this.#indexed?.remove(id);
  }

  #indexes(): Table<O> {
    if (this.#indexed === undefined) {
      this.#indexed = new Table(this.indexing);
      for (const object of this.#written.values()) this.#indexed.put(object);
    }
    return this.#indexed;
  }

  #united(cursorOf: (table: TableReader<O>) => IdCursor, reverse = false): IdCursor {
    const written: IdCursor = { after: (last) => cursorOf(this.#indexes()).after(last) };
    return unionOf(cursorOf(this.#below), written, reverse);
  }

  #merged(below: IdCursor, cursorOf: (written: Table<O>) => IdCursor, reverse = false): IdCursor {
    // Hidden ids are skipped only once. Otherwise each step over a written object would skip them
    // again.
    let skipped = "";
    return {
      after: (last) => {
        let low = below.after(skipped !== "" && follows(skipped, last, reverse) ? skipped : last);
        for (; low !== undefined && this.#hides(low); low = below.after(low)) skipped = low;
        // Objects may be written during the iteration, so the cursor is created at each step.
        const high = this.#written.size === 0 ? undefined : cursorOf(this.#indexes()).after(last);
        return firstOf(low, high, reverse);
      },
    };
  }
}
