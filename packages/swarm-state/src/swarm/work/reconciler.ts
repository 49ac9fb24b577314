import type { Change, View } from "../store/store.ts";
import type { BackoffRange } from "../../helpers/backoff.ts";

/** The lane and priority with which a key is queued. */
export interface QueuePosition {
  /** Each lane has its own limit of keys that run at the same time. */
  readonly lane: string;
  /** 0, 1, 2 and so on. Within a lane, a lower rank runs first. */
  readonly rank: number;
}

/**
 * Reconciles resources with the desired state. Each resource has a key, such as the name of a
 * stack. A reconciler has no subscription, timer or retry of its own: a `WorkQueue` calls it.
 */
export interface Reconciler {
  /** The keys to run at the start, after the state was replaced, and every `resyncMs`. */
  allKeys(view: View): Iterable<string>;
  /** The keys to run after a committed change. `view` includes the change. */
  keysOf(change: Change, view: View): Iterable<string>;
  /**
   * Does what is due for one key. It may be called when nothing is due. `signal` is aborted when
   * the queue stops.
   * @returns the time of the next run, by the queue's clock. `undefined` or `Infinity`: only after
   *   a change.
   */
  reconcile(key: string, signal: AbortSignal): Promise<number | undefined>;
  /**
   * For changes outside of the state: call `add` with their keys. Returns a function that ends the
   * calls.
   */
  watch?(add: (key: string) => void): () => void;
  /** Default: one lane, in the order in which the keys became due. */
  placeOf?(key: string, view: View): QueuePosition;
  /** The shortest delay before a run, so that one run handles many changes. Default: none. */
  spacingMs?(): number;
  /** Keys of one lane that run at the same time. Default: any number. */
  readonly parallelMax?: number;
  /**
   * The interval at which all keys are reconciled. The timer is suspended while there are no keys,
   * until a change yields one. Default: none.
   */
  readonly resyncMs?: number;
  /** The delays after failed runs of a key. Default: from 1 s to 10 s. */
  readonly retry?: BackoffRange;
}
