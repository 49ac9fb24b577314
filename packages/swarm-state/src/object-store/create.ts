import { isCount } from "../base/values.ts";
import { checkLimit } from "../core/options.ts";
import type { StateHash } from "../core/state-hash.ts";
import { Watchers } from "../core/watch.ts";
import { StoreError } from "../errors.ts";
import { checkMethods, checkOptions, checkText, wrongArgument } from "./arguments.ts";
import { Catalog } from "./catalog.ts";
import { ConflictDetector } from "./conflicts.ts";
import { StarvationGuard } from "./contention.ts";
import { decodeEntry } from "./formats.ts";
import { EventHistory } from "./history.ts";
import type { Kinds } from "./kinds.ts";
import { HISTORY_EVENTS_DEFAULT } from "./limits.ts";
import { LogCall, type ApplyOutcome } from "./log-call.ts";
import type { ObjectStoreOptions, StoreClock } from "./options.ts";
import { PendingRows } from "./pending-rows.ts";
import { ReleaseCheck } from "./release-check.ts";
import { ObjectState } from "./state.ts";
import type {
  Log,
  ObjectEvent,
  ObjectStore,
  TransactionResult,
  WaitOptions,
  WatchOptions,
} from "./store.ts";
import { printError, systemClock } from "./system.ts";
import type { RowTransaction } from "./transaction.ts";
import { TransactionRunner } from "./updates.ts";
import { RowView } from "./view.ts";

/**
 * Creates an empty store for your own kinds of objects. Pass it to `createRaftNode` as the
 * `stateMachine`, and then pass the node to {@link ObjectStore.connect}.
 * @throws StoreError `misuse` if an option or a kind is invalid.
 */
export function createObjectStore<K extends Kinds>(options: ObjectStoreOptions<K>): ObjectStore<K> {
  // The schemas make sure that each value has the type of its kind.
  return new RowStore(options) as unknown as ObjectStore<K>;
}

class RowStore {
  readonly #catalog: Catalog;
  readonly #clock: StoreClock;
  readonly #state: ObjectState;
  readonly #starvationGuard: StarvationGuard;
  readonly #pendingRows: PendingRows;
  readonly #updates: TransactionRunner;
  readonly #watchers: Watchers<ObjectEvent>;
  readonly #history: EventHistory;
  #log: Log | undefined;

  constructor(options: ObjectStoreOptions<Kinds>) {
    checkOptions(options, ["kinds", "watchEventsMax", "onError", "clock"]);
    const {
      watchEventsMax = HISTORY_EVENTS_DEFAULT,
      onError = printError,
      clock = systemClock,
    } = options;
    checkLimit("watchEventsMax", watchEventsMax);
    checkMethods("clock", clock, ["now", "setTimer"]);
    if (typeof onError !== "function") throw wrongArgument("onError", "a function", onError);
    this.#clock = clock;
    const report = (error: unknown): void => this.#watchers.report(error);
    this.#catalog = new Catalog(options.kinds, report);
    this.#state = new ObjectState(this.#catalog);
    this.#starvationGuard = new StarvationGuard(clock);
    this.#pendingRows = new PendingRows(this.#catalog, this.#state, clock);
    this.#updates = new TransactionRunner({
      catalog: this.#catalog,
      state: this.#state,
      clock,
      starvationGuard: this.#starvationGuard,
      pendingRows: this.#pendingRows,
      releaseCheck: new ReleaseCheck(this.#catalog, this.#state, report),
    });
    this.#watchers = new Watchers({ eventsMax: watchEventsMax, onListenerError: onError });
    this.#history = new EventHistory(watchEventsMax);
  }

  connect(log: Log): void {
    checkMethods("the log", log, ["submit", "read"]);
    if (this.#log !== undefined) {
      throw new StoreError(
        "misuse",
        "the store has a log already; each start of a log needs a new store",
      );
    }
    this.#log = log;
  }

  view(): RowView {
    this.#updates.assertOutside("view");
    return new RowView(this.#catalog, this.#state);
  }

  async read(options?: WaitOptions): Promise<RowView> {
    const call = this.#call(options);
    await call.read();
    await this.#updates.prepare(call);
    return this.view();
  }

  async update<T>(
    write: (tx: RowTransaction) => T,
    options?: WaitOptions,
  ): Promise<TransactionResult<T>> {
    return await this.#updates.update(write, this.#call(options));
  }

  watch(options: WatchOptions = {}): AsyncIterableIterator<ObjectEvent> {
    checkOptions(options, ["after", "kind", "prefix", "signal"]);
    const { after = this.#state.index, kind, prefix = "", signal } = options;
    if (!isCount(after)) throw wrongArgument("after", "an index", after);
    if (kind !== undefined) this.#catalog.rulesOf(kind);
    if (signal !== undefined) checkMethods("signal", signal, ["addEventListener"]);
    checkText("prefix", prefix);
    const select = (event: ObjectEvent): ObjectEvent | undefined => {
      if (event.index <= after) return undefined;
      const changes = event.changes.filter(
        ({ object }) => object.kind === (kind ?? object.kind) && object.id.startsWith(prefix),
      );
      return changes.length > 0 || event.restored ? { ...event, changes } : undefined;
    };
    const missed = this.#history.after(after) ?? [
      { index: this.#state.index, changes: [], restored: true },
    ];
    return this.#watchers.watch({ missed, select, signal });
  }

  subscribe(listener: (event: ObjectEvent) => void): () => void {
    return this.#watchers.subscribe(listener);
  }

  apply(entries: readonly { readonly index: number; readonly data: Uint8Array }[]): ApplyOutcome[] {
    return entries.map(({ index, data }) => this.#apply(index, data));
  }

  stateHash(): StateHash {
    return this.#state.hash;
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return this.#state.snapshot(this.#state.conflicts.save());
  }

  async restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#state.restore(index, chunks, (saved) => {
      this.#state.conflicts = new ConflictDetector(saved);
      this.#state.migrationChanges += 1;
      this.#publish({ index, changes: [], restored: true }, 0);
    });
    await this.#pendingRows.ended;
  }

  #apply(index: number, data: Uint8Array): ApplyOutcome {
    const state = this.#state;
    state.checkEntry(index, data);
    const entry = decodeEntry(index, data);
    if (entry === undefined) {
      // An error would stop every member at this entry, even after a restart.
      this.#watchers.report(
        new StoreError(
          "misuse",
          `log entry ${index} is no transaction, and was ignored: write only with update()`,
        ),
      );
      return "ignored";
    }
    const isCurrent = state.conflicts.isCurrent(entry);
    this.#starvationGuard.observe(entry, isCurrent);
    if (!isCurrent) {
      state.commit(index, []);
      return "conflict";
    }
    const changes = state.write(index, entry);
    if (changes.length > 0) this.#publish({ index, changes, restored: false }, data.length);
    return "committed";
  }

  #publish(event: ObjectEvent, bytes: number): void {
    Object.freeze(event.changes);
    this.#pendingRows.whenReady(() => {
      this.#history.add(Object.freeze(event), bytes);
      this.#watchers.publish(event);
    });
  }

  #call(options: WaitOptions | undefined): LogCall {
    if (this.#log === undefined) {
      throw new StoreError("misuse", "the store has no log: call connect() first");
    }
    return new LogCall(this.#log, this.#clock, options);
  }
}
