/**
 * Values by prefix. A search takes one lookup for each distinct length of a prefix, regardless of
 * the number of values.
 */
export class PrefixMap<T> {
  readonly #byLength = new Map<number, Map<string, Set<T>>>();

  /** Adds a value. Returns a function that removes it. */
  add(prefix: string, value: T): () => void {
    const byPrefix = this.#byLength.get(prefix.length) ?? new Map<string, Set<T>>();
    const values = byPrefix.get(prefix) ?? new Set<T>();
    this.#byLength.set(prefix.length, byPrefix.set(prefix, values.add(value)));
    return () => {
      if (!values.delete(value)) return;
      if (values.size === 0) byPrefix.delete(prefix);
      if (byPrefix.size === 0) this.#byLength.delete(prefix.length);
    };
  }

  /** Visits each value whose prefix begins `text`. */
  forEachMatch(text: string, visit: (value: T) => void): void {
    for (const [length, byPrefix] of this.#byLength) {
      if (length <= text.length) byPrefix.get(text.slice(0, length))?.forEach(visit);
    }
  }
}
