/** Groups up to this size are arrays, which need a third of the memory of a small set. */
const ARRAY_LENGTH_MAX = 8;

const NONE: readonly never[] = [];

/** A map from keys to sets of values. Empty sets are removed. */
export class Multimap<T> {
  readonly #groups = new Map<string, readonly T[] | Set<T>>();

  has(key: string): boolean {
    return this.#groups.has(key);
  }

  keys(): Iterable<string> {
    return this.#groups.keys();
  }

  /** The values in the order in which they were added. */
  get(key: string): Iterable<T> {
    return this.#groups.get(key) ?? NONE;
  }

  set(key: string, value: T, isIn: boolean): void {
    if (isIn) this.#add(key, value);
    else this.#delete(key, value);
  }

  #add(key: string, value: T): void {
    const group: readonly T[] | Set<T> = this.#groups.get(key) ?? NONE;
    if (group instanceof Set) group.add(value);
    else if (!group.includes(value)) {
      // Unlike `push`, this allocates no spare capacity.
      const values = group.concat([value]);
      this.#groups.set(key, values.length > ARRAY_LENGTH_MAX ? new Set(values) : values);
    }
  }

  #delete(key: string, value: T): void {
    const group: readonly T[] | Set<T> = this.#groups.get(key) ?? NONE;
    if (group instanceof Set) {
      group.delete(value);
      if (group.size === 0) this.#groups.delete(key);
    } else if (group.includes(value)) {
      if (group.length === 1) this.#groups.delete(key);
      else this.#groups.set(key, group.toSpliced(group.indexOf(value), 1));
    }
  }
}
