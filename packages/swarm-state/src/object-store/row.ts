import type { CoreObject } from "../core/model.ts";
import type { StoreError } from "../core/errors.ts";
import type { StoredObject } from "./kinds.ts";
import { leaseEntryOf } from "./leases/keys.ts";
import { sizeOf } from "./size.ts";
import type { ObjectChange } from "./store.ts";

/** An object in a table, with what this program has derived from it. */
export class Row implements CoreObject {
  /**
   * The object as it was written. It is the same on all members, and only this goes into snapshots.
   */
  readonly stored: StoredObject;
  /** The migrated object that readers see. */
  readonly shown: StoredObject;
  /**
   * The object's index entries. They are cached so that a nondeterministic index function cannot
   * corrupt the table.
   */
  readonly entries: readonly string[];
  /** Why the object could not be migrated or indexed. */
  readonly failure: StoreError | undefined;
  /** The size of the stored object; see `sizeOf`. */
  readonly bytes: number;

  constructor(
    stored: StoredObject,
    shown: StoredObject,
    entries: readonly string[],
    failure?: StoreError,
  ) {
    this.stored = stored;
    this.shown = Object.freeze(shown);
    const leaseEntry = leaseEntryOf(stored);
    this.entries =
      leaseEntry === undefined || entries.includes(leaseEntry) ? entries : [...entries, leaseEntry];
    this.failure = failure;
    this.bytes = sizeOf(stored);
  }

  get kind(): string {
    return this.stored.kind;
  }

  get id(): string {
    return this.stored.id;
  }

  get version(): number {
    return this.stored.version;
  }

  get createdAtMs(): number {
    return this.stored.createdAtMs;
  }

  get updatedAtMs(): number {
    return this.stored.updatedAtMs;
  }
}

/** A committed change to a row. */
export type RowChange = ObjectChange<Row>;

/** What a transaction writes into an object. */
export interface Put extends Pick<StoredObject, "kind" | "id" | "format" | "value"> {
  /** The new lease of the object, or null for none. Default: the one that it has. */
  readonly lease?: number | null | undefined;
}

/** The object after a write. */
export function objectAfterPut(
  put: Put,
  before: Row | undefined,
  version: number,
  nowMs: number,
): StoredObject {
  const { kind, id, format, value, lease = before?.stored.lease ?? null } = put;
  const createdAtMs = before?.createdAtMs ?? nowMs;
  const updatedAtMs = Math.max(nowMs, before?.updatedAtMs ?? nowMs);
  const object = { kind, id, version, createdAtMs, updatedAtMs, format, value };
  return lease === null ? object : { ...object, lease };
}
