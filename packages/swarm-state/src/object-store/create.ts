import { checkLimit } from "../core/options.ts";
import type { StateHash } from "../core/state-hash.ts";
import { Watchers } from "../core/watch.ts";
import { StoreError } from "../core/errors.ts";
import { applyEntry } from "./apply-entry.ts";
import { checkFlag, checkMethods, checkOptions, wrongArgument } from "./arguments.ts";
import { Catalog } from "./catalog.ts";
import { StarvationGuard } from "./contention.ts";
import { decodeEntry, involvesLeases, LEASE_FORMAT } from "./formats.ts";
import type { Kinds } from "./kinds.ts";
import { LeaseClient } from "./leases/client.ts";
import { Locks } from "./leases/locks.ts";
import { leaseIdOf } from "./leases/rules.ts";
import { Timekeeper } from "./leases/timekeeper.ts";
import type {
  Lease,
  LeaseInfo,
  LeaseOptions,
  LeaseRef,
  Lock,
  LockOptions,
  RenewOptions,
} from "./leases/types.ts";
import { HISTORY_EVENTS_DEFAULT } from "./limits.ts";
import type { ApplyOutcome } from "./log-call.ts";
import { Member } from "./member.ts";
import type { ObjectStoreOptions, StoreClock, WaitOptions } from "./options.ts";
import { PendingRows } from "./pending-rows.ts";
import { Quota } from "./quota.ts";
import { ReadableChanges } from "./readable-changes.ts";
import { ReleaseCheck } from "./release-check.ts";
import { slicedChunks } from "./sliced-chunks.ts";
import { ObjectState } from "./state.ts";
import type {
  Log,
  ObjectEvent,
  ObjectStore,
  ReaderOptions,
  StoreUsage,
  TransactionResult,
  WatchOptions,
} from "./store.ts";
import { printError, systemClock } from "./system.ts";
import type { RowTransaction } from "./transaction.ts";
import { TransactionRunner } from "./updates.ts";
import { RowView } from "./view.ts";
import { type RowEvent, toObjectEvent } from "./watches/events.ts";
import { ViewReads } from "./watches/view-reads.ts";
import { Watches } from "./watches/watches.ts";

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
  readonly #member: Member;
  readonly #state: ObjectState;
  readonly #starvationGuard: StarvationGuard;
  readonly #pendingRows: PendingRows;
  readonly #updates: TransactionRunner;
  readonly #listeners: Watchers<ObjectEvent>;
  readonly #readableChanges: ReadableChanges;
  readonly #viewReads: ViewReads;
  readonly #watches: Watches;
  readonly #quota: Quota;
  readonly #leases: LeaseClient;
  readonly #locks: Locks;
  readonly #timekeeper: Timekeeper;

  constructor(options: ObjectStoreOptions<Kinds>) {
    checkOptions(options, [
      "kinds",
      "watchEventsMax",
      "quotaBytes",
      "strictSchemas",
      "onError",
      "clock",
    ]);
    const {
      watchEventsMax = HISTORY_EVENTS_DEFAULT,
      strictSchemas = false,
      onError = printError,
      clock = systemClock,
    } = options;
    checkLimit("watchEventsMax", watchEventsMax);
    checkFlag("strictSchemas", strictSchemas);
    checkMethods("clock", clock, ["now", "setTimer"]);
    if (typeof onError !== "function") throw wrongArgument("onError", "a function", onError);
    this.#member = new Member(clock);
    const report = (error: unknown): void => this.#listeners.report(error);
    this.#clock = clock;
    this.#catalog = new Catalog(options.kinds, { report, isStrict: strictSchemas });
    this.#readableChanges = new ReadableChanges(this.#catalog);
    this.#state = new ObjectState(this.#catalog);
    this.#quota = new Quota(this.#state, options.quotaBytes);
    this.#starvationGuard = new StarvationGuard(clock, this.#state);
    this.#pendingRows = new PendingRows(this.#catalog, this.#state, clock);
    this.#updates = new TransactionRunner({
      catalog: this.#catalog,
      state: this.#state,
      clock,
      starvationGuard: this.#starvationGuard,
      pendingRows: this.#pendingRows,
      quota: this.#quota,
      releaseCheck: new ReleaseCheck(this.#catalog, this.#state),
    });
    this.#listeners = new Watchers({ eventsMax: watchEventsMax, onListenerError: onError });
    this.#viewReads = new ViewReads(this.#state);
    this.#watches = new Watches(this.#member, clock, watchEventsMax, this.#viewReads);
    const context = {
      state: this.#state,
      member: this.#member,
      clock,
      starvationGuard: this.#starvationGuard,
      isWatched: () => !this.#watches.isEmpty || !this.#listeners.isEmpty,
      report,
    };
    this.#leases = new LeaseClient(context);
    this.#locks = new Locks(context, this.#leases, this.#catalog);
    this.#timekeeper = new Timekeeper(context);
  }

  connect(log: Log): void {
    this.#member.connect(log);
    this.#timekeeper.update();
  }

  view(options: ReaderOptions = {}): RowView {
    this.#updates.assertOutside("view");
    checkOptions(options, ["requireLeader"]);
    this.#checkLeader(options);
    return new RowView(this.#catalog, this.#state, this.#viewReads.createRecorder());
  }

  usage(): StoreUsage {
    return { bytes: this.#state.bytes, quotaBytes: this.#quota.bytes };
  }

  async read(options: WaitOptions & ReaderOptions = {}): Promise<RowView> {
    checkOptions(options, ["timeoutMs", "signal", "requireLeader"]);
    const { requireLeader, ...waitOptions } = options;
    const call = this.#member.call(waitOptions);
    this.#checkLeader({ requireLeader });
    await call.read();
    await this.#updates.prepare(call);
    return this.view();
  }

  async update<T>(
    write: (tx: RowTransaction) => T,
    options?: WaitOptions,
  ): Promise<TransactionResult<T>> {
    return await this.#updates.update(write, this.#member.call(options));
  }

  watch(options: WatchOptions = {}): AsyncIterableIterator<ObjectEvent> {
    checkOptions(options, ["after", "kind", "prefix", "signal", "requireLeader"]);
    if (options.kind !== undefined) this.#catalog.rulesOf(options.kind);
    this.#leases.exitGuard.update();
    return this.#watches.open(options, this.#state.index);
  }

  subscribe(listener: (event: ObjectEvent) => void): () => void {
    if (typeof listener !== "function") throw wrongArgument("a listener", "a function", listener);
    this.#leases.exitGuard.update();
    // Earlier events may still be waiting for an asynchronous schema.
    const after = this.#pendingRows.ended === undefined ? -1 : this.#state.index;
    return this.#listeners.subscribe((event) =>
      event.index > after ? listener(event) : undefined,
    );
  }

  async grantLease(options?: LeaseOptions): Promise<Lease> {
    this.#updates.assertOutside("grantLease");
    return await this.#leases.grantLease(options);
  }

  async renewLease(lease: LeaseRef, options?: RenewOptions): Promise<void> {
    await this.#leases.renew(leaseIdOf(lease), options);
  }

  async revokeLease(lease: LeaseRef, options?: WaitOptions): Promise<boolean> {
    this.#updates.assertOutside("revokeLease");
    return await this.#leases.revoke(leaseIdOf(lease), options);
  }

  leases(): Iterable<LeaseInfo> {
    this.#updates.assertOutside("leases");
    return this.#leases.list();
  }

  async lock(name: string, options?: LockOptions): Promise<Lock> {
    this.#updates.assertOutside("lock");
    return await this.#locks.lock(name, options);
  }

  async campaign(kind: string, id: string, value: unknown, options?: LockOptions): Promise<Lock> {
    this.#updates.assertOutside("campaign");
    return await this.#locks.campaign(kind, id, value, options);
  }

  apply(entries: readonly { readonly index: number; readonly data: Uint8Array }[]): ApplyOutcome[] {
    return entries.map(({ index, data }) => this.#apply(index, data));
  }

  /** Tells Raft that a few bytes may delete thousands of objects. */
  isCostlyEntry(data: Uint8Array): boolean {
    return involvesLeases(data);
  }

  stateHash(): StateHash {
    return this.#state.hash;
  }

  formats(): { supported: number; required: number } {
    return { supported: LEASE_FORMAT, required: this.#state.format };
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return this.#state.save();
  }

  async restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    // A virtual clock may not advance during a restore.
    const paced = this.#clock === systemClock ? slicedChunks(chunks, this.#clock) : chunks;
    await this.#state.load(index, paced, () => {
      this.#publish({ index, changes: [], restored: true });
      this.#onLeasesChanged();
    });
    await this.#pendingRows.ended;
  }

  #apply(index: number, data: Uint8Array): ApplyOutcome {
    const state = this.#state;
    state.checkEntry(index, data);
    const entry = decodeEntry(index, data);
    if (entry === undefined) {
      // An error would stop every member at this entry, even after a restart.
      this.#listeners.report(
        new StoreError(
          "misuse",
          `log entry ${index} is no transaction, and was ignored: write only with update()`,
        ),
      );
      return "ignored";
    }
    const effects = applyEntry(state, index, entry);
    if (!("type" in entry)) this.#starvationGuard.observe(entry, effects !== undefined);
    if (effects === undefined) return "conflict";
    const changes = effects.changes.filter(({ object }) => this.#catalog.knows(object.kind));
    if (changes.length > 0) this.#publish({ index, changes, restored: false });
    if (effects.affected !== undefined) this.#onLeasesChanged(effects.affected);
    return "committed";
  }

  #onLeasesChanged(affected?: readonly number[]): void {
    this.#leases.refresh(affected);
    this.#timekeeper.update();
  }

  #publish({ index, changes, restored }: RowEvent): void {
    this.#leases.exitGuard.update();
    this.#pendingRows.whenReady(() => {
      const event = { index, changes: this.#readableChanges.filter(changes), restored };
      if (event.changes.length === 0 && !restored) return;
      this.#watches.publish(event);
      if (!this.#listeners.isEmpty) this.#listeners.publish(toObjectEvent(event));
    });
  }

  #checkLeader({ requireLeader = false }: ReaderOptions): void {
    checkFlag("requireLeader", requireLeader);
    const error = requireLeader ? this.#member.findLeaderError() : undefined;
    if (error !== undefined) throw error;
  }
}
