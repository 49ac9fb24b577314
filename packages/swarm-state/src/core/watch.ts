import { describeValue, isPromise } from "../base/values.ts";
import { StoreError } from "../errors.ts";
import { onAbort } from "../base/abort.ts";
import { rejectUnhandled } from "./options.ts";

interface Event {
  readonly changes: readonly unknown[];
  readonly restored: boolean;
}

type Listener<E> = (event: E) => unknown;

/** Options of one watch reader. */
export interface WatchReaderOptions<E> {
  /** Earlier events, which come first. */
  readonly missed?: Iterable<E>;
  /** Returns the part of an event that the reader wants, if any. */
  readonly select?: (event: E) => E | undefined;
  /** Ends the iteration. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of {@link Watchers}. */
export interface WatchersOptions {
  readonly eventsMax: number;
  readonly onListenerError: (error: unknown) => void;
}

/** Sends committed changes to listeners and readers. */
export class Watchers<E extends Event> {
  readonly #options: WatchersOptions;
  readonly #listeners = new Set<Listener<E>>();

  constructor(options: WatchersOptions) {
    this.#options = options;
  }

  /** Calls every listener. If one throws, reports the error and continues. */
  publish(event: E): void {
    for (const listener of [...this.#listeners]) {
      if (!this.#listeners.has(listener)) continue;
      try {
        const result = listener(event);
        if (isPromise(result)) result.then(undefined, (error: unknown) => this.report(error));
      } catch (error) {
        this.report(error);
      }
    }
  }

  subscribe(listener: Listener<E>): () => void {
    if (typeof listener !== "function") {
      throw new StoreError("misuse", `a listener is a function, not ${describeValue(listener)}`);
    }
    // A new function per call, so that the same listener can subscribe twice.
    const own: Listener<E> = (event) => listener(event);
    this.#listeners.add(own);
    return () => void this.#listeners.delete(own);
  }

  watch({
    missed = [],
    select = (event) => event,
    signal,
  }: WatchReaderOptions<E> = {}): AsyncIterableIterator<E> {
    const queue = new EventQueue<E>(this.#options.eventsMax);
    const offer = (event: E): void => {
      const selected = select(event);
      if (selected !== undefined) queue.push(selected);
    };
    for (const event of missed) offer(event);
    const unsubscribe = this.subscribe(offer);
    const close = (): void => {
      unsubscribe();
      queue.close();
    };
    const release = onAbort(signal, close);
    const iterator: AsyncIterableIterator<E> = {
      next: () => queue.take(),
      return: () => {
        release();
        close();
        return Promise.resolve({ done: true, value: undefined });
      },
      [Symbol.asyncIterator]: () => iterator,
    };
    return iterator;
  }

  /**
   * Reports a listener's error. Never throws, because that would stop the log in the middle of an
   * entry.
   */
  report(error: unknown): void {
    try {
      this.#options.onListenerError(error);
    } catch (thrown) {
      rejectUnhandled(thrown);
    }
  }
}

/** Queue of one reader. If it gets too long, one `restored` event replaces all others. */
class EventQueue<E extends Event> {
  readonly #eventsMax: number;
  #events: E[] = [];
  readonly #readers: ((result: IteratorResult<E, undefined>) => void)[] = [];
  #closed = false;

  constructor(eventsMax: number) {
    this.#eventsMax = eventsMax;
  }

  push(event: E): void {
    const reader = this.#readers.shift();
    if (reader !== undefined) {
      reader({ done: false, value: event });
      return;
    }
    // A `restored` event makes the reader read the whole state, so events before it are not needed.
    const behind = this.#events[0]?.restored === true || this.#events.length >= this.#eventsMax;
    if (behind || event.restored) {
      this.#events = [Object.freeze({ ...event, changes: [], restored: true })];
    } else this.#events.push(event);
  }

  take(): Promise<IteratorResult<E, undefined>> {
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
