import type { ChangeEvent, SwarmStore } from "../store/store.ts";
import { TimeSlicer } from "../../helpers/time-slicer.ts";
import { type Timers } from "../../helpers/abort.ts";
import { backoffMs, type BackoffRange } from "../../helpers/backoff.ts";
import type { QueuePosition, Reconciler } from "./reconciler.ts";

const DEFAULT_RETRY: BackoffRange = { minMs: 1_000, maxMs: 10_000 };
const DEFAULT_POSITION: QueuePosition = { lane: "", rank: 0 };

/**
 * The maximum timer delay: one hour, well below JavaScript's limit of 2³¹ ms. A key that is due
 * later runs early.
 */
const TIMER_MS_MAX = 3_600_000;

/** Time for which a queue starts runs without returning to the event loop. */
const SLICE_MS = 5;

/** A key whose last run has failed. */
export interface ReconcileFailure {
  readonly key: string;
  readonly error: unknown;
  /** Failed runs in a row. */
  readonly count: number;
  /** The end of the last one. */
  readonly atMs: number;
}

export interface WorkQueueOptions {
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly clock: Timers & { now(): number };
  /** Called after each failed run. Must not throw. */
  readonly onFailure: (failure: ReconcileFailure) => void;
}

interface Lane {
  /** The keys that are due, by rank. */
  readonly waiting: (Set<string> | undefined)[];
  workers: number;
}

/**
 * Runs the keys of one {@link Reconciler}, from its construction until `stop`.
 *
 * A key is _planned_ (it has a timer), then _due_, then _waiting_ in its lane, and then _running_.
 * A key never runs twice at the same time: if it is added meanwhile, it runs once more afterwards.
 * Each key has its own backoff.
 */
export class WorkQueue {
  readonly #reconciler: Reconciler;
  readonly #options: WorkQueueOptions;
  readonly #planned = new Map<string, { readonly atMs: number; readonly cancel: () => void }>();
  readonly #due = new Set<string>();
  readonly #lanes = new Map<string, Lane>();
  /** The set in a lane that holds each waiting key. */
  readonly #waiting = new Map<string, Set<string>>();
  readonly #running = new Map<string, { isAddedAgain: boolean; abort: AbortController }>();
  readonly #failures = new Map<string, ReconcileFailure>();
  readonly #workers = new Set<Promise<void>>();
  readonly #slicer: TimeSlicer;
  readonly #subscriptions: (() => void)[];
  #cancelResync: (() => void) | undefined;
  #dispatching: Promise<void> | undefined;
  #isStopped = false;

  constructor(reconciler: Reconciler, options: WorkQueueOptions) {
    const { store, clock } = options;
    this.#reconciler = reconciler;
    this.#options = options;
    const nextTurn = (call: () => void): (() => void) => clock.setTimer(0, call);
    this.#slicer = new TimeSlicer({ now: () => clock.now(), nextTurn }, SLICE_MS);
    this.#subscriptions = [store.subscribe((event) => this.#changed(event))];
    if (reconciler.watch) this.#subscriptions.push(reconciler.watch((key) => this.add(key)));
    this.#resync();
  }

  /** The keys whose last run has failed. */
  get failures(): readonly ReconcileFailure[] {
    return [...this.#failures.values()];
  }

  /**
   * Runs the key soon, but never during this call. A failing key still waits for the shortest delay
   * of its backoff.
   */
  add(key: string): void {
    this.#planResync();
    const running = this.#running.get(key);
    if (running !== undefined) running.isAddedAgain = true;
    else this.#plan(key, (this.#failures.get(key)?.atMs ?? -Infinity) + this.#retry.minMs);
  }

  /** Aborts the runs, and starts no more. Resolves when they have ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const unsubscribe of this.#subscriptions.splice(0)) unsubscribe();
    for (const { cancel } of this.#planned.values()) cancel();
    for (const { abort } of this.#running.values()) abort.abort();
    this.#cancelResync?.();
    this.#slicer.stop();
    await Promise.all(this.#workers);
  }

  get #retry(): BackoffRange {
    return this.#reconciler.retry ?? DEFAULT_RETRY;
  }

  #changed({ changes, restored }: ChangeEvent): void {
    if (restored) this.#resync();
    const view = this.#options.store.view();
    for (const change of changes) {
      for (const key of this.#reconciler.keysOf(change, view)) this.add(key);
    }
  }

  #resync(): void {
    this.#cancelResync?.();
    this.#cancelResync = undefined;
    for (const key of this.#reconciler.allKeys(this.#options.store.view())) {
      this.#planResync();
      // A failing key keeps its backoff.
      if (!this.#failures.has(key)) this.add(key);
    }
  }

  #planResync(): void {
    const { resyncMs } = this.#reconciler;
    if (resyncMs === undefined || this.#isStopped) return;
    this.#cancelResync ??= this.#options.clock.setTimer(resyncMs, () => this.#resync());
  }

  /** Schedules a key. If it is scheduled several times, the earliest time wins. */
  #plan(key: string, wantedMs: number): void {
    if (this.#isStopped || wantedMs === Infinity || this.#due.has(key)) return;
    const { clock } = this.#options;
    const nowMs = clock.now();
    const spacingMs = this.#reconciler.spacingMs?.() ?? 0;
    const delayMs = Math.min(Math.max(wantedMs - nowMs, spacingMs), TIMER_MS_MAX);
    const planned = this.#planned.get(key);
    if (delayMs === 0 || this.#waiting.has(key)) this.#makeDue(key);
    else if (planned === undefined || nowMs + delayMs < planned.atMs) {
      planned?.cancel();
      const cancel = clock.setTimer(delayMs, () => this.#makeDue(key));
      this.#planned.set(key, { atMs: nowMs + delayMs, cancel });
    }
  }

  /**
   * Marks a key as due. A waiting key leaves its lane, because a change may give it another
   * position.
   */
  #makeDue(key: string): void {
    this.#planned.get(key)?.cancel();
    this.#planned.delete(key);
    this.#waiting.get(key)?.delete(key);
    this.#waiting.delete(key);
    this.#due.add(key);
    this.#dispatching ??= Promise.resolve().then(() => this.#dispatch());
  }

  /** Puts all due keys into their lanes before any of them runs, so that their ranks count. */
  async #dispatch(): Promise<void> {
    for (const key of this.#due) {
      const pause = this.#slicer.pause();
      if (pause !== undefined) await pause;
      if (this.#isStopped) return;
      this.#due.delete(key);
      try {
        this.#enqueue(key);
      } catch (error) {
        this.#plan(key, this.#fail(key, error));
      }
    }
    this.#dispatching = undefined;
    const { parallelMax = Infinity } = this.#reconciler;
    for (const [name, lane] of this.#lanes) {
      const waiting = lane.waiting.reduce((sum, keys) => sum + (keys?.size ?? 0), 0);
      for (let left = Math.min(waiting, parallelMax - lane.workers); left > 0; left--) {
        const worker = this.#work(lane).finally(() => this.#workers.delete(worker));
        this.#workers.add(worker);
      }
      if (lane.workers === 0) this.#lanes.delete(name);
    }
  }

  #enqueue(key: string): void {
    const position =
      this.#reconciler.placeOf?.(key, this.#options.store.view()) ?? DEFAULT_POSITION;
    const lane = this.#lanes.get(position.lane) ?? { waiting: [], workers: 0 };
    this.#lanes.set(position.lane, lane);
    this.#waiting.set(key, (lane.waiting[position.rank] ??= new Set()).add(key));
  }

  /** Runs one key of the lane after the other, until none waits. */
  async #work(lane: Lane): Promise<void> {
    lane.workers++;
    for (;;) {
      // Without a pause, the run starts in this call. So its time counts before the next worker
      // starts.
      const pause = this.#slicer.pause();
      if (pause !== undefined) await pause;
      const keys = lane.waiting.find((each) => each !== undefined && each.size > 0);
      const [key] = keys ?? [];
      if (this.#isStopped || key === undefined) break;
      keys?.delete(key);
      this.#waiting.delete(key);
      await this.#run(key);
    }
    lane.workers--;
  }

  async #run(key: string): Promise<void> {
    const run = { isAddedAgain: false, abort: new AbortController() };
    this.#running.set(key, run);
    let dueMs = Infinity;
    try {
      dueMs = (await this.#reconciler.reconcile(key, run.abort.signal)) ?? Infinity;
      this.#failures.delete(key);
    } catch (error) {
      if (!this.#isStopped) dueMs = this.#fail(key, error);
    }
    this.#running.delete(key);
    if (run.isAddedAgain) this.add(key);
    this.#plan(key, dueMs);
  }

  /** Records the failure. Returns the time of the next attempt. */
  #fail(key: string, error: unknown): number {
    const earlier = this.#failures.get(key)?.count ?? 0;
    const failure = { key, error, count: earlier + 1, atMs: this.#options.clock.now() };
    this.#failures.set(key, failure);
    this.#options.onFailure(failure);
    return failure.atMs + backoffMs(earlier, this.#retry);
  }
}
