import { assert } from "../base/assert.ts";
import { LargeMap } from "./large-map.ts";
import { type IdCursor, NO_IDS, SortedIds } from "./sorted-ids.ts";

/** Maps a key to the sorted ids of the objects that have it. */
export class KeyIndex {
  /** Most keys have one id, which needs no set. */
  readonly #ids = new LargeMap<SortedIds | string>();

  add(key: string, id: string): void {
    const before = this.#ids.get(key);
    if (before === undefined) this.#ids.set(key, id);
    else if (typeof before !== "string") before.add(id);
    else {
      const ids = new SortedIds();
      ids.add(before);
      ids.add(id);
      this.#ids.set(key, ids);
    }
  }

  delete(key: string, id: string): void {
    const ids = this.#ids.get(key);
    assert(ids === id || typeof ids === "object", "a deleted key exists in the index");
    if (typeof ids === "object") ids.delete(id);
    if (typeof ids !== "object" || ids.size === 0) this.#ids.delete(key);
  }

  count(key: string): number {
    const ids = this.#ids.get(key);
    return typeof ids === "string" ? 1 : (ids?.size ?? 0);
  }

  cursor(key: string): IdCursor {
    const ids = this.#ids.get(key);
    if (typeof ids !== "string") return ids?.cursor() ?? NO_IDS;
    // Further ids may be added during the iteration.
    return {
      after: (last) => {
        const current = this.#ids.get(key);
        if (typeof current !== "string") return current?.cursor().after(last);
        return current > last ? current : undefined;
      },
    };
  }
}
