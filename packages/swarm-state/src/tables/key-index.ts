import { assert } from "../internal/assert.ts";
import { type IdCursor, NO_IDS, SortedIds } from "./sorted-ids.ts";

/** Maps a key to the sorted ids of the objects that have it. */
export class KeyIndex {
  readonly #ids = new Map<string, SortedIds>();

  add(key: string, id: string): void {
    let ids = this.#ids.get(key);
    if (ids === undefined) {
      ids = new SortedIds();
      this.#ids.set(key, ids);
    }
    ids.add(id);
  }

  delete(key: string, id: string): void {
    const ids = this.#ids.get(key);
    assert(ids !== undefined, "a deleted key exists in the index");
    ids.delete(id);
    if (ids.size === 0) this.#ids.delete(key);
  }

  count(key: string): number {
    return this.#ids.get(key)?.size ?? 0;
  }

  cursor(key: string): IdCursor {
    return this.#ids.get(key)?.cursor() ?? NO_IDS;
  }
}
