import { decodeEntry, timeOf } from "./codec/entry.ts";
import { swarmModel, type SwarmPosition } from "./codec/swarm-model.ts";
import { CommittedState } from "../../core/committed.ts";
import type { StateHash } from "../../core/state-hash.ts";
import { Watchers } from "../../core/watch.ts";
import { changesOf } from "./entry-changes.ts";
import { StoreError } from "../../core/errors.ts";
import { Fork } from "./fork.ts";
import { FORKS_MAX } from "../limits.ts";
import type { SwarmObject } from "../objects/object.ts";
import { type ResolvedOptions, resolveOptions, type SwarmStoreOptions } from "./options.ts";
import { Pipeline } from "./pipeline.ts";
import type { ChangeEvent, SwarmStore, StateFork, Transaction, View } from "./store.ts";
import { TablesView } from "./view.ts";

/**
 * Creates an empty store. It is a follower until `startLeading()` is called.
 *
 * **Versions.** An object's version is the log index of the entry that last changed it. That index
 * is unknown when the entry is proposed, so `apply` sets it, the same on every manager. Objects of
 * a transaction in flight have a *provisional* version: a negative number, one per transaction. A
 * later transaction that reads such an object can update it. Objects from `view()` have committed
 * versions; updating one while a newer version is in flight fails with `out-of-sequence`. Do not
 * use a provisional version outside the transaction that read it.
 *
 * **Order.** Each entry names the entry that it was built on, and takes effect only directly after
 * that one. Otherwise every manager ignores it, and its `update` rejects with `superseded`, or with
 * `not-leader` if the log refused an earlier entry. So a transaction never overwrites a change that
 * it has not seen.
 *
 * **Times.** `createdAtMs` and `updatedAtMs` never decrease from one entry to the next, even if a
 * new leader's clock is behind: it then uses the latest time in the state.
 *
 * **Objects** are deeply frozen, including those passed to `create` and `update`.
 */
export function createSwarmStore(options: SwarmStoreOptions): SwarmStore {
  return new ReplicatedStore(options);
}

class SwarmState extends CommittedState<SwarmObject, SwarmPosition> implements SwarmPosition {
  lineage = 0;
  timeUs = 0;
}

class ReplicatedStore implements SwarmStore {
  /** The pipeline reads it too. */
  readonly #state = new SwarmState(swarmModel);
  #pipeline: Pipeline;
  readonly #options: ResolvedOptions;
  readonly #watchers: Watchers<ChangeEvent>;
  readonly #forks = new Set<Fork>();
  #leading = false;
  #now: () => number;

  constructor(options: SwarmStoreOptions) {
    this.#options = resolveOptions(options);
    this.#now = this.#options.now;
    this.#watchers = new Watchers({
      eventsMax: this.#options.watchEventsMax,
      onListenerError: this.#options.onListenerError,
    });
    this.#pipeline = this.#newPipeline();
  }

  view(): View {
    return new TablesView(this.#state.tables, () => this.#state.index);
  }

  async update<T>(write: (tx: Transaction) => T): Promise<T> {
    return await this.#pipeline.run(write);
  }

  watch(): AsyncIterableIterator<ChangeEvent> {
    return this.#watchers.watch();
  }

  subscribe(listener: (event: ChangeEvent) => void): () => void {
    return this.#watchers.subscribe(listener);
  }

  fork({ now }: { readonly now: () => number }): StateFork {
    if (this.#forks.size >= FORKS_MAX) {
      throw new StoreError("busy", `${FORKS_MAX} forks of the state are open`);
    }
    const onClose = (): void => void this.#forks.delete(fork);
    const { tables, index } = this.#state;
    const fork: Fork = new Fork({ tables, index, now, onClose });
    this.#forks.add(fork);
    return fork;
  }

  get latestMs(): number {
    return this.#state.writtenAtMs;
  }

  startLeading({ now }: { readonly now?: () => number } = {}): void {
    this.#now = now ?? this.#options.now;
    this.#leading = true;
    this.#pipeline.startLeading();
  }

  stopLeading(): void {
    this.#leading = false;
    this.#pipeline.stopLeading();
  }

  apply(index: number, data: Uint8Array): void {
    this.#state.checkEntry(index, data);
    const own = this.#pipeline.ownEntry(data);
    const entry = own ?? decodeEntry(data);
    const effective = entry.after === this.#state.lineage;
    const context = { tables: this.#state.tables, index, isOwn: own !== undefined };
    const changes = effective ? changesOf(entry, context) : [];
    for (const fork of this.#forks) {
      for (const { object } of changes) fork.keep(object.kind, object.id);
    }
    this.#state.commit(index, changes);
    if (effective) {
      this.#state.lineage = entry.token;
      this.#state.timeUs = timeOf(entry, this.#state.timeUs);
    }
    this.#pipeline.applied(entry, data, effective);
    const { user, action } = entry;
    this.#publish({ index, changes, restored: false, ...(effective && user && { user, action }) });
  }

  stateHash(): StateHash {
    return this.#state.hash;
  }

  snapshot(): AsyncIterable<Uint8Array> {
    const { lineage, timeUs } = this.#state;
    return this.#state.snapshot({ lineage, timeUs });
  }

  restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#state.restore(index, chunks, ({ lineage, timeUs }) => {
      this.#pipeline.abandon("a snapshot replaced the state while the transaction was in flight");
      this.#state.lineage = lineage;
      this.#state.timeUs = timeUs;
      this.#pipeline = this.#newPipeline();
      if (this.#leading) this.#pipeline.startLeading();
      this.#publish({ index, changes: [], restored: true });
    });
  }

  #newPipeline(): Pipeline {
    return new Pipeline({ ...this.#options, now: () => this.#now() }, this.#state);
  }

  #publish(event: ChangeEvent): void {
    const changes = Object.freeze(event.changes);
    this.#watchers.publish(Object.freeze({ ...event, changes, timeUs: this.#state.timeUs }));
  }
}
