/** A map from a key to a set of values. Keys without values use no memory. */
export class Multimap {
  /** Most keys have a single value, which is stored without a set. */
  readonly #values = new Map<string, string | Set<string>>();

  get(key: string): ReadonlySet<string> {
    const values = this.#values.get(key) ?? none;
    return typeof values === "string" ? new Set([values]) : values;
  }

  add(key: string, value: string): void {
    const values = this.#values.get(key) ?? value;
    if (typeof values !== "string") values.add(value);
    else this.#values.set(key, values === value ? value : new Set([values, value]));
  }

  delete(key: string, value: string): void {
    const values = this.#values.get(key);
    if (typeof values === "object") values.delete(value);
    const isEmpty = typeof values === "object" ? values.size === 0 : values === value;
    if (isEmpty) this.#values.delete(key);
  }
}

const none: ReadonlySet<string> = new Set();
