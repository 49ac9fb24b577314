import type { CallbackGuard } from "../callback-guard.ts";
import { requireType } from "../argument-checks.ts";

/** Calls a set of functions with each event, in order. If one throws, the others still run. */
export class Listeners<Event> {
  readonly #all = new Set<(event: Event) => void>();
  readonly #guard: CallbackGuard;

  constructor(guard: CallbackGuard) {
    this.#guard = guard;
  }

  /** Returns an unsubscribe function. */
  add(listener: (event: Event) => void): () => void {
    requireType(listener, "a listener", "function");
    const own = (event: Event): void => listener(event);
    this.#all.add(own);
    return () => void this.#all.delete(own);
  }

  /** Removes all listeners, with effect on an event that is being delivered. */
  clear(): void {
    this.#all.clear();
  }

  emit(event: Event): void {
    // A copy: listeners added meanwhile receive only later events.
    for (const listener of [...this.#all]) {
      if (this.#all.has(listener)) this.#guard.call("a listener", () => listener(event));
    }
  }
}
