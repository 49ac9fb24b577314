import type { StateHash } from "../../core/state-hash.ts";
import type { SwarmObject, ObjectDraft, ObjectKind, ObjectOf } from "../objects/object.ts";
import type { Task } from "../objects/task.ts";
import type { AnnotationSearch } from "./tables/annotation-index.ts";
import type { IndexName } from "./tables/index-keys.ts";

/** A change to one object. `object` is the new state, or for `delete` the last one. */
export type Change =
  | {
      readonly type: "create" | "update";
      readonly object: SwarmObject;
      /** The object before an update. The store sets it in its events. */
      readonly previous?: SwarmObject | undefined;
    }
  | { readonly type: "delete"; readonly object: SwarmObject };

/**
 * A consistent, read-only view of the state. Cheap, since nothing is copied. Valid until control
 * returns to the event loop.
 */
export interface View {
  /** Log index of the last applied entry. In a transaction this excludes entries in flight. */
  readonly index: number;
  get<K extends ObjectKind>(kind: K, id: string): ObjectOf<K> | undefined;
  /** Lists the objects of a kind, sorted by id. With `after`, only objects with a greater id. */
  list<K extends ObjectKind>(kind: K, after?: string): Iterable<ObjectOf<K>>;
  count(kind: ObjectKind): number;
  /**
   * Finds an object by name, ignoring case. For nodes, `name` is the hostname; if several nodes
   * share it, returns the one with the lowest id.
   */
  byName<K extends ObjectKind>(kind: K, name: string): ObjectOf<K> | undefined;
  /** All objects with this name, sorted by id. Only nodes can share a name. */
  listNamed<K extends ObjectKind>(kind: K, name: string): Iterable<ObjectOf<K>>;
  /**
   * Objects whose name starts with `prefix`, sorted by name. Ignores case. Finds no tasks: their
   * names are not indexed.
   */
  listByNamePrefix<K extends ObjectKind>(kind: K, prefix: string): Iterable<ObjectOf<K>>;
  /** With `after`, only tasks with a greater id. */
  tasksOfService(serviceId: string, after?: string): Iterable<Task>;
  tasksOfNode(nodeId: string): Iterable<Task>;
  /**
   * Ids of the services, also removed ones, that have a task with this name or label in
   * `Task.service`. May include others, so check the tasks.
   */
  servicesOfTasks(search: AnnotationSearch): ReadonlySet<string>;
  tasksOfSlot(serviceId: string, slot: number): Iterable<Task>;
  /** All tasks of the replica that `task` belongs to, including ended ones. */
  tasksOfReplica(task: Pick<Task, "serviceId" | "slot" | "nodeId">): Iterable<Task>;
  /**
   * Objects with `key` in an index, sorted by id. With `after`, only those with a greater id.
   * {@link IndexName} lists the indexes.
   */
  listBy<K extends ObjectKind>(
    kind: K,
    index: IndexName,
    key: string,
    after?: string,
  ): Iterable<ObjectOf<K>>;
  /** Number of objects that `listBy` returns. Does not list them. */
  countBy(kind: ObjectKind, index: IndexName, key: string): number;
}

/** A user action that does not change the state, such as `exec`. */
export interface UserAction {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/** A view with write access. Reads include the transaction's own writes. */
export interface Transaction extends View {
  /**
   * Time of the transaction by the leader's clock: `createdAtMs` and `updatedAtMs` of what it
   * writes. Never decreases.
   */
  readonly nowMs: number;
  /**
   * @throws StoreError `exists`, `name-conflict`, `address-conflict`, `managers-too-old`,
   *   `invalid-object`.
   */
  create<T extends SwarmObject>(draft: ObjectDraft<T>): void;
  /**
   * Replaces an object. `object.version` must be the version that this transaction reads; it may be
   * provisional, see `createSwarmStore`.
   * @throws StoreError `not-found`, `out-of-sequence`, and the codes of `create`.
   */
  update(object: SwarmObject): void;
  /** @throws StoreError `not-found`. */
  delete(kind: ObjectKind, id: string): void;
  /**
   * Names the user in the log entry, for `ChangeEvent`. With an action, an entry is written even
   * without changes.
   */
  attribute(user: string, action?: UserAction): void;
}

/**
 * Appends data to the replicated log. `propose` resolves with the log index once the entry is
 * committed *and applied* on this node. Its errors have a property `outcome`: `refused` (not in the
 * log, nothing changed) or `unknown`.
 */
export interface Proposer {
  propose(data: Uint8Array): Promise<number>;
}

/**
 * The changes of one log entry. If `restored` is true, a snapshot replaced the state or events were
 * dropped: read the whole state again.
 */
export interface ChangeEvent {
  readonly index: number;
  readonly changes: readonly Change[];
  readonly restored: boolean;
  /**
   * Time of the last change so far, in Unix microseconds by the leader's clock. Earlier changes of
   * the entry are one microsecond apart. So every change has its own time, which is the same on all
   * managers. The store always sets it.
   */
  readonly timeUs?: number | undefined;
  /**
   * The user that caused the entry. Absent for the managers' own changes, and for those through a
   * local socket.
   */
  readonly user?: string | undefined;
  /** The user's action. It is ordered after the changes, and has the time `timeUs`. */
  readonly action?: UserAction | undefined;
}

/**
 * A private copy of the state, for trying out changes. Nothing that is written to it is logged or
 * seen by others.
 */
export interface StateFork {
  /**
   * The state at the time of the fork, with the fork's own writes. It stays valid until `close`.
   */
  view(): View;
  /**
   * Runs `write` with the checks of a real transaction, and applies its changes immediately. If it
   * throws, nothing changes.
   */
  update<T>(write: (tx: Transaction) => T): T;
  /** Calls `listener` after each `update`. Returns an unsubscribe function. */
  subscribe(listener: (event: ChangeEvent) => void): () => void;
  /** Releases the fork. Until it is called, the store retains old versions of objects. */
  close(): void;
}

/** The replicated state of a swarm on one manager. */
export interface SwarmStore {
  /** The committed state, as applied on this node. */
  view(): View;
  /**
   * Runs `write` immediately on the newest state, including transactions in flight, and proposes
   * its changes. Resolves with the result of `write` once the changes are applied. If `write`
   * throws, nothing changes and the promise rejects with its error. A transaction without changes
   * proposes nothing, and resolves when the changes that it could read are applied.
   * @throws StoreError `not-leader` (nothing was proposed), `unknown-outcome` (leadership was lost
   *   before the result was known), `superseded` (another entry came first; nothing changed),
   *   `too-large`, `busy`, `misuse`.
   */
  update<T>(write: (tx: Transaction) => T): Promise<T>;
  /**
   * Committed changes from now on, one event per log entry. A reader that falls behind gets one
   * `restored` event instead.
   */
  watch(): AsyncIterableIterator<ChangeEvent>;
  /** Calls `listener` synchronously after each applied entry. Returns an unsubscribe function. */
  subscribe(listener: (event: ChangeEvent) => void): () => void;
  /**
   * Forks the committed state, also on a follower. It takes constant time. `now` returns the time
   * of the fork's transactions.
   * @throws StoreError `busy` if four forks are open.
   */
  fork(options: { readonly now: () => number }): StateFork;
  /** The latest `updatedAtMs` that was ever applied, or `-Infinity` in a new store. */
  readonly latestMs: number;
  /** A hash of all committed objects. Managers that have applied the same entries have the same. */
  stateHash(): StateHash;
  /**
   * Accepts writes from now on. Call it when this node is the leader and has applied all entries of
   * earlier terms. `now` replaces the option of the same name.
   */
  startLeading(options?: { readonly now?: () => number }): void;
  /**
   * Refuses writes, rejects transactions in flight with `unknown-outcome`, and drops their changes.
   */
  stopLeading(): void;
  /**
   * Applies the next committed entry. Indexes must increase but may have gaps. The result is the
   * same on every manager.
   * @throws StoreError `damaged`: nothing of the entry was applied, and this node cannot continue.
   */
  apply(index: number, data: Uint8Array): void;
  /**
   * The current state as bytes. Captured now, encoded while it is read; later changes are not
   * included.
   */
  snapshot(): AsyncIterable<Uint8Array>;
  /**
   * Replaces the whole state with a snapshot. Do not call `apply` until it resolves. If it rejects,
   * the state is unchanged.
   * @throws StoreError `damaged`, `misuse`, and errors of `chunks`.
   */
  restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>;
}
