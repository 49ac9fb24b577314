/**
 * A map with at most `sizeMax` entries. When it is full, a new key replaces the one that was set
 * first.
 */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  /** Stores an entry and marks it as the newest, even if the key already exists. */
  override set(key: Key, value: Value): this {
    this.delete(key);
    if (this.size >= this.#sizeMax) {
      const [oldest = key] = this.keys();
      this.delete(oldest);
    }
    return super.set(key, value);
  }

  /** Removes an entry and returns its value. */
  take(key: Key): Value | undefined {
    const value = this.get(key);
    this.delete(key);
    return value;
  }
}
