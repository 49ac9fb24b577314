import { describeValue, isPromise } from "../helpers/values.ts";
import { StoreError } from "./errors.ts";
import { EventQueue, type QueuedEvent } from "./event-queue.ts";
import { rejectUnhandled } from "./options.ts";

type Listener<E> = (event: E) => unknown;

/** Options of {@link Watchers}. */
export interface WatchersOptions {
  readonly eventsMax: number;
  readonly onListenerError: (error: unknown) => void;
}

/** Sends committed changes to listeners and readers. */
export class Watchers<E extends QueuedEvent> {
  readonly #options: WatchersOptions;
  readonly #listeners = new Set<Listener<E>>();

  constructor(options: WatchersOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#listeners.size === 0;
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

  watch(): AsyncIterableIterator<E> {
    const queue = new EventQueue<E>(this.#options, () => unsubscribe());
    const unsubscribe = this.subscribe((event) => queue.push(event));
    return queue.iterator;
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
