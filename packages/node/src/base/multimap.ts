/** A map from keys to sets of values. Empty sets are removed. */
export class Multimap<T> {
  readonly #groups = new Map<string, Set<T>>();

  has(key: string): boolean {
    return this.#groups.has(key);
  }

  get(key: string): ReadonlySet<T> {
    return this.#groups.get(key) ?? new Set();
  }

  set(key: string, value: T, isIn: boolean): void {
    const group = this.#groups.get(key) ?? new Set();
    if (isIn) group.add(value);
    else group.delete(value);
    if (group.size > 0) this.#groups.set(key, group);
    else this.#groups.delete(key);
  }
}
