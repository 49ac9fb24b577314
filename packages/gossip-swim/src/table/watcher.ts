import { isSameBytes } from "../internal/bytes.ts";

/** The value of a key, as applications see it. */
export interface TableValue {
  readonly topic: string;
  readonly key: string;
  readonly value: Uint8Array;
  readonly owner: string;
}

/** A change of the visible entries. Reports the current state: intermediate changes are skipped. */
export type TableChange =
  | ({ readonly type: "put" } & TableValue)
  | { readonly type: "delete"; readonly topic: string; readonly key: string };

/**
 * Reports the changes of a topic to one consumer. It remembers what the consumer has seen and which
 * keys may differ. So nothing is missed or repeated, and a slow consumer costs one entry per key,
 * not an unbounded queue.
 */
export class TableWatcher implements AsyncIterableIterator<TableChange, undefined> {
  readonly topic: string;
  /** Returns the currently visible value of a key. */
  readonly #lookUp: (key: string) => TableValue | undefined;
  readonly #onEnd: () => void;
  readonly #seen = new Map<string, TableValue>();
  readonly #changed = new Set<string>();
  readonly #waiting: (() => void)[] = [];
  #isOver = false;

  constructor(topic: string, lookUp: (key: string) => TableValue | undefined, onEnd: () => void) {
    this.topic = topic;
    this.#lookUp = lookUp;
    this.#onEnd = onEnd;
  }

  /** Marks a key as possibly changed. */
  touch(key: string): void {
    this.#changed.add(key);
    this.#wake();
  }

  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#onEnd();
    this.#wake();
  }

  async next(): Promise<IteratorResult<TableChange, undefined>> {
    for (;;) {
      if (this.#isOver) return { done: true, value: undefined };
      const change = this.#take();
      if (change !== undefined) return { done: false, value: change };
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  return(): Promise<IteratorResult<TableChange, undefined>> {
    this.end();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #take(): TableChange | undefined {
    for (const key of this.#changed) {
      this.#changed.delete(key);
      const [seen, now] = [this.#seen.get(key), this.#lookUp(key)];
      if (now === undefined) {
        this.#seen.delete(key);
        if (seen !== undefined) return { type: "delete", topic: this.topic, key };
      } else if (seen?.owner !== now.owner || !isSameBytes(seen.value, now.value)) {
        this.#seen.set(key, now);
        return { type: "put", ...now };
      }
    }
    return undefined;
  }
}
