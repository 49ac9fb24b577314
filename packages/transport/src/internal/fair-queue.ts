/**
 * A fair queue of pending connections, grouped by peer IP address so that one host cannot starve
 * the others.
 */
export class FairQueue<T> {
  readonly #groups = new Map<string, Set<T>>();
  readonly #sources = new Map<T, string>();

  get size(): number {
    return this.#sources.size;
  }

  [Symbol.iterator](): Iterator<T> {
    return this.#sources.keys();
  }

  add(source: string, item: T): void {
    this.#sources.set(item, source);
    this.#groups.getOrInsert(source, new Set()).add(item);
  }

  delete(item: T): void {
    const source = this.#sources.get(item);
    if (source === undefined) return;
    this.#sources.delete(item);
    const group = this.#groups.get(source);
    group?.delete(item);
    if (group?.size === 0) this.#groups.delete(source);
  }

  /** Removes the oldest item of the next source in round-robin order. */
  takeNext(): T | undefined {
    const [first] = this.#groups;
    if (first === undefined) return undefined;
    const [source, group] = first;
    this.#groups.delete(source);
    this.#groups.set(source, group);
    return this.#takeOldest(group);
  }

  /**
   * Frees capacity for `source` by evicting the oldest item of the largest source, if that one has
   * at least two more items.
   */
  takeSurplus(source: string): T | undefined {
    let largest = new Set<T>();
    for (const group of this.#groups.values()) if (group.size > largest.size) largest = group;
    const own = this.#groups.get(source)?.size ?? 0;
    return largest.size > own + 1 ? this.#takeOldest(largest) : undefined;
  }

  #takeOldest([oldest]: Set<T>): T | undefined {
    if (oldest !== undefined) this.delete(oldest);
    return oldest;
  }
}
