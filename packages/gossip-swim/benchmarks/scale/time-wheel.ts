/** Milliseconds that the ring spans; what is due later waits apart. */
const SPAN_MS = 65_536;

/**
 * Events of a simulation, by the millisecond in which they are due; within one, in the order in
 * which they were scheduled. Adding and taking one costs the same however many there are: a cluster
 * of 10 000 members has millions.
 */
export class TimeWheel<T> {
  readonly #ring: T[][] = Array.from({ length: SPAN_MS }, () => []);
  readonly #later = new Map<number, T[]>();
  #nowMs = 0;
  #count = 0;

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Events that were handled. */
  get count(): number {
    return this.#count;
  }

  /** Delays are rounded up to whole milliseconds; at least one passes. */
  schedule(delayMs: number, event: T): void {
    const wholeMs = Math.max(1, Math.ceil(delayMs));
    const dueMs = this.#nowMs + wholeMs;
    if (wholeMs < SPAN_MS) this.#ring[dueMs % SPAN_MS]!.push(event);
    else {
      const events = this.#later.get(dueMs);
      if (events === undefined) this.#later.set(dueMs, [event]);
      else events.push(event);
    }
  }

  runUntil(endMs: number, handle: (event: T) => void): void {
    while (this.#nowMs < endMs) {
      this.#nowMs += 1;
      const later = this.#later.get(this.#nowMs);
      if (later !== undefined) {
        this.#later.delete(this.#nowMs);
        this.#runAll(later, handle);
      }
      const at = this.#nowMs % SPAN_MS;
      const due = this.#ring[at]!;
      if (due.length === 0) continue;
      this.#ring[at] = [];
      this.#runAll(due, handle);
    }
  }

  #runAll(events: readonly T[], handle: (event: T) => void): void {
    this.#count += events.length;
    for (const event of events) handle(event);
  }
}
