/**
 * A replicated store for your own kinds of objects: transactions, indexes, watches, leases, locks,
 * elections, snapshots and migrations.
 * @packageDocumentation
 */
export type { StateHash } from "../core/state-hash.ts";
export { isStoreError, StoreError, type StoreErrorCode } from "../core/errors.ts";
export { createObjectStore } from "./create.ts";
export { defineKind } from "./kinds.ts";
export type {
  Index,
  IndexKey,
  IndexOf,
  InputOf,
  Kind,
  Kinds,
  ObjectOf,
  PatchOf,
  StoredObject,
  Validation,
  Validator,
  ValueOf,
} from "./kinds.ts";
export type {
  Lease,
  LeaseInfo,
  LeaseMethods,
  LeaseOptions,
  LeaseRef,
  Lock,
  LockOptions,
  RenewOptions,
} from "./leases/types.ts";
export { createLocalLog } from "./local-log.ts";
export type {
  IdRange,
  KeyRange,
  ObjectView,
  Page,
  PageCursor,
  RangeOptions,
} from "./object-view.ts";
export type { ObjectStoreOptions, StoreClock, WaitOptions } from "./options.ts";
export type {
  WritePrecondition,
  LeaseAttachment,
  Log,
  ObjectChange,
  ObjectEvent,
  ObjectStore,
  ObjectTransaction,
  ReaderOptions,
  StoreMachine,
  StoreUsage,
  TransactionResult,
  WatchOptions,
} from "./store.ts";
