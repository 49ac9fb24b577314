import type { Kinds } from "./kinds.ts";

/** A source of time. Simulations use a virtual one. */
export interface StoreClock {
  /** Unix milliseconds. */
  now(): number;
  /**
   * Milliseconds since any moment, from a clock that never jumps. Without it, leases measure time
   * only with timers, so after a pause of the process their signals abort when the timers run.
   */
  monotonicNow?(): number;
  /** Calls `call` once after the delay. Returns a function that cancels the timer. */
  setTimer(delayMs: number, call: () => void): () => void;
}

/** Options of {@link createObjectStore}. */
export interface ObjectStoreOptions<K extends Kinds> {
  /**
   * Names of kinds and of indexes have up to 64 letters, digits, `_`, `-` and `.`, and begin with a
   * letter.
   */
  readonly kinds: K;
  /** Events that are kept for watches that resume, and queued for a slow one. Default: 10 000. */
  readonly watchEventsMax?: number | undefined;
  /**
   * The size of all objects, as JSON, beyond which this member refuses writes that grow the store.
   * Default: 2 GiB; none for a store that has outgrown that before 0.20.1.
   */
  readonly quotaBytes?: number | undefined;
  /**
   * Gets the errors that no call can throw: those of listeners, entries of the log that no store
   * wrote, and likely mistakes in a kind. The store continues. Default: `console.error`.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
  /**
   * Refuses a write or a read where the store would otherwise warn of a likely mistake in a kind.
   * That can refuse a correct program. Default: false.
   */
  readonly strictSchemas?: boolean | undefined;
  /** Default: the system's clock. */
  readonly clock?: StoreClock | undefined;
}

/** Options of a call that waits for other members. */
export interface WaitOptions {
  /** Default: 10 000. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
}
