import { assert } from "../helpers/assert.ts";
import { LargeMap } from "./large-map.ts";
import { follows, type IdCursor, NO_IDS, SortedIds } from "./sorted-ids.ts";
import type { SortedKeys } from "./sorted-keys.ts";

/** Maps a key to the sorted ids of the objects that have it. */
export class KeyIndex {
  /** Most keys have one id, which needs no set. */
  readonly #ids = new LargeMap<SortedIds | string>();
  readonly #sorted: SortedKeys | undefined;

  /** Keeps `sorted` up to date with the keys that are in use. */
  constructor(sorted?: SortedKeys) {
    this.#sorted = sorted;
  }

  add(key: string, id: string): void {
    const before = this.#ids.get(key);
    if (before === undefined) {
      this.#ids.set(key, id);
      this.#sorted?.change("add", key);
    } else if (typeof before !== "string") before.add(id);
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
    if (typeof ids !== "object" || ids.size === 0) {
      this.#ids.delete(key);
      this.#sorted?.change("delete", key);
    }
  }

  count(key: string): number {
    const ids = this.#ids.get(key);
    return typeof ids === "string" ? 1 : (ids?.size ?? 0);
  }

  cursor(key: string, reverse = false): IdCursor {
    const ids = this.#ids.get(key);
    if (typeof ids !== "string") return ids?.cursor(reverse) ?? NO_IDS;
    // Further ids may be added during the iteration.
    return {
      after: (last) => {
        const current = this.#ids.get(key);
        if (typeof current !== "string") return current?.cursor(reverse).after(last);
        return follows(current, last, reverse) ? current : undefined;
      },
    };
  }
}
