import { isDeepStrictEqual } from "node:util";
import type { Changes } from "@waggle/relay";

/**
 * Remembers the items that each owner has declared, and collects the differences. No two owners
 * share an id.
 */
export class ChangeTracker<T extends { readonly id: string }> {
  readonly #ofOwner = new Map<string, readonly T[]>();
  readonly #put = new Map<string, T>();
  readonly #removed = new Set<string>();

  set(owner: string, items: readonly T[]): void {
    const before = new Map(this.#ofOwner.get(owner)?.map((item) => [item.id, item]));
    for (const item of items) {
      if (!isDeepStrictEqual(before.get(item.id), item)) this.#put.set(item.id, item);
      before.delete(item.id);
      this.#removed.delete(item.id);
    }
    for (const id of before.keys()) {
      this.#put.delete(id);
      this.#removed.add(id);
    }
    if (items.length > 0) this.#ofOwner.set(owner, items);
    else this.#ofOwner.delete(owner);
  }

  /** The differences since the last call. */
  take(): Required<Changes<T>> {
    if (this.#put.size + this.#removed.size === 0) return { put: [], remove: [] };
    const changes = { put: [...this.#put.values()], remove: [...this.#removed] };
    this.#put.clear();
    this.#removed.clear();
    return changes;
  }
}
