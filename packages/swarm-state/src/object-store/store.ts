import type { StateHash } from "../core/state-hash.ts";
import type { InputOf, Kinds, ObjectOf, PatchOf, StoredObject } from "./kinds.ts";
import type { LeaseMethods, LeaseRef } from "./leases/types.ts";
import type { ObjectView } from "./object-view.ts";
import type { WaitOptions } from "./options.ts";

/** The condition of a compare-and-set. */
export interface WritePrecondition {
  /** The version that the object must have, or 0 if it must not exist. Default: any. */
  readonly version?: number | undefined;
}

/** Attaches a written object to a lease. */
export interface LeaseAttachment {
  /** The lease whose end deletes the object, or null for none. Default: the one that it has. */
  readonly lease?: LeaseRef | null | undefined;
}

/** A view that can write. Its reads include its own writes. */
export interface ObjectTransaction<K extends Kinds> extends ObjectView<K> {
  /** Unix milliseconds at the start of the transaction, by this member's clock. */
  readonly nowMs: number;
  /**
   * Adds an object.
   * @throws StoreError `exists` if the id or a unique key is in use, `invalid-object`, `too-large`,
   *   `lease-ended`.
   */
  create<N extends keyof K & string>(
    kind: N,
    id: string,
    value: InputOf<K, N>,
    options?: LeaseAttachment,
  ): void;
  /**
   * Adds or replaces an object. The whole value goes through the schema; see {@link patch}.
   * @throws StoreError `out-of-sequence` if it has another version; `unreadable` if only a newer
   * release can write it; and like `create`.
   */
  put<N extends keyof K & string>(
    kind: N,
    id: string,
    value: InputOf<K, N>,
    expected?: WritePrecondition & LeaseAttachment,
  ): void;
  /**
   * Changes top-level fields of an object. They go through the schema, and `undefined` clears one.
   * The other fields stay as they are stored, unless the schema derives them from these.
   * @throws StoreError `not-found`; `misuse` if the value has no fields; and like `put`.
   */
  patch<N extends keyof K & string>(
    kind: N,
    id: string,
    fields: PatchOf<K, N>,
    expected?: WritePrecondition & LeaseAttachment,
  ): void;
  /**
   * Returns whether the object existed.
   * @throws StoreError `out-of-sequence` if it has another version.
   */
  delete(kind: keyof K & string, id: string, expected?: WritePrecondition): boolean;
  /**
   * Lets the transaction commit only while a lease lasts, or a lock is held.
   * @throws StoreError `lease-ended`.
   */
  assertLease(lease: LeaseRef): void;
}

/** The outcome of a transaction. */
export interface TransactionResult<T> {
  /** What the function returned. */
  readonly result: T;
  /**
   * The version of all objects that it wrote. If it wrote none, the index of the state that it
   * read.
   */
  readonly index: number;
}

/** A change to one object. */
export interface ObjectChange<O = StoredObject> {
  readonly type: "create" | "update" | "delete";
  /** The new object, or for `delete` the last one. */
  readonly object: O;
  /** The object before an update. */
  readonly previous: O | undefined;
}

/** The changes of one transaction. */
export interface ObjectEvent<O = StoredObject> {
  /** The same on all members. Pass it as `after` to resume a watch. */
  readonly index: number;
  readonly changes: readonly ObjectChange<O>[];
  /** Changes up to `index` are missing, and `changes` is empty: read the objects again. */
  readonly restored: boolean;
}

/** Options of a reader that prefers an error to stale data. */
export interface ReaderOptions {
  /** Throws StoreError `unavailable` while this member has no leader. Default: false. */
  readonly requireLeader?: boolean | undefined;
}

/** The size of a store. */
export interface StoreUsage {
  /** The approximate size of all objects as JSON, with their ids and metadata. */
  readonly bytes: number;
  readonly quotaBytes: number;
}

/** Options of {@link ObjectStore.watch}. */
export interface WatchOptions<N extends string = string> extends ReaderOptions {
  /** The `index` of a view or an event, from any member. Default: that of this member's state. */
  readonly after?: number | undefined;
  /** Default: all kinds. */
  readonly kind?: N | undefined;
  /** Only objects whose id begins with this text. */
  readonly prefix?: string | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * An ordered log that applies its entries to the store of each member. A `RaftNode` of
 * `@waggle/raft` is one.
 */
export interface Log {
  /**
   * Appends the data at most once. Resolves when this member has applied it, with the result from
   * the store's `apply`. If the data is certainly not in the log, its error has the property
   * `outcome: "refused"`.
   */
  submit(
    data: Uint8Array,
    options: WaitOptions,
  ): Promise<{ readonly index: number; readonly result: unknown }>;
  /** Resolves when this member has applied all entries that were committed before the call. */
  read(options: WaitOptions): Promise<unknown>;
}

/** The interface that a {@link Log} calls. It is a `StateMachine` of `@waggle/raft`. */
export interface StoreMachine {
  /** Applies committed entries, and returns one result for each. */
  apply(
    entries: readonly { readonly index: number; readonly data: Uint8Array }[],
  ): readonly unknown[];
  /** The state as bytes, with a checksum. Changes after the call are not included. */
  snapshot(): AsyncIterable<Uint8Array>;
  /**
   * Replaces the state with a snapshot.
   * @throws StoreError `damaged`; the state is then unchanged.
   */
  restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>;
}

/** One member's copy of the replicated objects. */
export interface ObjectStore<K extends Kinds> extends StoreMachine, LeaseMethods<K> {
  /**
   * Attaches the log whose state machine this store is. Call it once, before `update` and `read`.
   */
  connect(log: Log): void;
  /** A hash of all objects as they were written. `@waggle/raft` compares it between members. */
  stateHash(): StateHash;
  /** The newest format that this release applies, and the one in use. `@waggle/raft` calls it. */
  formats(): { readonly supported: number; readonly required: number };
  /** Returns this member's state immediately. It may lag behind other members. */
  view(options?: ReaderOptions): ObjectView<K>;
  /** Returns the size of this member's state, and its quota. */
  usage(): StoreUsage;
  /**
   * A linearizable read: the view has all writes that any member confirmed before the call.
   * @throws StoreError `unavailable`.
   */
  read(options?: WaitOptions & ReaderOptions): Promise<ObjectView<K>>;
  /**
   * Runs a transaction, on any member. All of its writes take effect, or none. `write` is called
   * again if another transaction has changed what it read, so it must be synchronous and have no
   * other effects.
   * @throws what `write` throws. StoreError `unavailable`, `busy`, `too-large`, `quota-exceeded`,
   *   `misuse`: nothing changed. `unknown-outcome`: the transaction may take effect.
   */
  update<T>(
    write: (tx: ObjectTransaction<K>) => T,
    options?: WaitOptions,
  ): Promise<TransactionResult<T>>;
  /**
   * One event for each transaction with a matching change, in order. Check
   * {@link ObjectEvent.restored}. The iteration ends when the member is stopped. It throws
   * StoreError `unavailable` if the member is removed or fails, or has stopped before the call.
   */
  watch<N extends keyof K & string = keyof K & string>(
    options?: WatchOptions<N>,
  ): AsyncIterableIterator<ObjectEvent<ObjectOf<K, N>>>;
  /**
   * Calls `listener` right after each later transaction, and after a restore. Returns a function
   * that unsubscribes.
   */
  subscribe(listener: (event: ObjectEvent<ObjectOf<K, keyof K & string>>) => void): () => void;
}
