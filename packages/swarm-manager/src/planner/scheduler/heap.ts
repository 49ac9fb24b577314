/** A priority queue, best first: a binary heap. */
export class Heap<T> {
  readonly #items: T[];
  readonly #isBetter: (a: T, b: T) => boolean;

  /** Takes over `items` and reorders them. `isBetter` must be a strict order. */
  constructor(items: T[], isBetter: (a: T, b: T) => boolean) {
    this.#items = items;
    this.#isBetter = isBetter;
    for (let at = (items.length >> 1) - 1; at >= 0; at--) this.#siftDown(at);
  }

  get size(): number {
    return this.#items.length;
  }

  peek(): T | undefined {
    return this.#items[0];
  }

  push(item: T): void {
    let at = this.#items.push(item) - 1;
    while (at > 0 && this.#swapIfBetter(at, (at - 1) >> 1)) at = (at - 1) >> 1;
  }

  /** Restores the order after the best item has become worse. */
  sink(): void {
    this.#siftDown(0);
  }

  /** Removes the best item. */
  pop(): void {
    const last = this.#items.pop();
    if (last === undefined || this.#items.length === 0) return;
    this.#items[0] = last;
    this.#siftDown(0);
  }

  #siftDown(start: number): void {
    for (let at = start; ;) {
      const left = 2 * at + 1;
      const a = this.#items[left];
      const b = this.#items[left + 1];
      const child = a !== undefined && b !== undefined && this.#isBetter(b, a) ? left + 1 : left;
      if (!this.#swapIfBetter(child, at)) return;
      at = child;
    }
  }

  #swapIfBetter(childAt: number, parentAt: number): boolean {
    const child = this.#items[childAt];
    const parent = this.#items[parentAt];
    if (child === undefined || parent === undefined || !this.#isBetter(child, parent)) return false;
    this.#items[parentAt] = child;
    this.#items[childAt] = parent;
    return true;
  }
}
