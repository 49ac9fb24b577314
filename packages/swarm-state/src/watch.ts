import type { ChangeEvent } from "./store.ts";

type Listener = (event: ChangeEvent) => void;

/** Options of {@link Watchers}. */
export interface WatchersOptions {
  readonly eventsMax: number;
  readonly onListenerError: (error: unknown) => void;
}

/** Sends committed changes to listeners and readers. */
export class Watchers {
  readonly #options: WatchersOptions;
  readonly #listeners = new Set<Listener>();

  constructor(options: WatchersOptions) {
    this.#options = options;
  }

  /** Calls every listener. If one throws, reports the error and continues. */
  publish(event: ChangeEvent): void {
    for (const listener of [...this.#listeners]) {
      if (!this.#listeners.has(listener)) continue;
      try {
        listener(event);
      } catch (error) {
        this.#options.onListenerError(error);
      }
    }
  }

  subscribe(listener: Listener): () => void {
    // A new function per call, so that the same listener can subscribe twice.
    const own: Listener = (event) => listener(event);
    this.#listeners.add(own);
    return () => void this.#listeners.delete(own);
  }

  watch(): AsyncIterableIterator<ChangeEvent> {
    const queue = new EventQueue(this.#options.eventsMax);
    const unsubscribe = this.subscribe((event) => queue.push(event));
    const iterator: AsyncIterableIterator<ChangeEvent> = {
      next: () => queue.take(),
      return: () => {
        unsubscribe();
        queue.close();
        return Promise.resolve({ done: true, value: undefined });
      },
      [Symbol.asyncIterator]: () => iterator,
    };
    return iterator;
  }
}

/** Queue of one reader. If it gets too long, one `restored` event replaces all others. */
class EventQueue {
  readonly #eventsMax: number;
  #events: ChangeEvent[] = [];
  readonly #readers: ((result: IteratorResult<ChangeEvent, undefined>) => void)[] = [];
  #closed = false;

  constructor(eventsMax: number) {
    this.#eventsMax = eventsMax;
  }

  push(event: ChangeEvent): void {
    const reader = this.#readers.shift();
    if (reader !== undefined) {
      reader({ done: false, value: event });
      return;
    }
    // A `restored` event makes the reader read the whole state, so events before it are not needed.
    const behind = this.#events[0]?.restored === true || this.#events.length >= this.#eventsMax;
    if (behind || event.restored)
      this.#events = [Object.freeze({ ...event, changes: [], restored: true })];
    else this.#events.push(event);
  }

  take(): Promise<IteratorResult<ChangeEvent, undefined>> {
    const event = this.#events.shift();
    if (event !== undefined) return Promise.resolve({ done: false, value: event });
    if (this.#closed) return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve) => this.#readers.push(resolve));
  }

  close(): void {
    this.#closed = true;
    this.#events = [];
    for (const reader of this.#readers.splice(0)) reader({ done: true, value: undefined });
  }
}
