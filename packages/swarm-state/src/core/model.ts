import type { IdCursor } from "./sorted-ids.ts";

/** The fields that all objects of all stores have. */
export interface CoreObject {
  readonly kind: string;
  readonly id: string;
  readonly version: number;
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
}

/** A change to one object. `object` is the new state, or for `delete` the last one. */
export interface CoreChange<O> {
  readonly type: "create" | "update" | "delete";
  readonly object: O;
}

/**
 * How tables index objects. The functions never throw, and always give the same result for the same
 * object.
 */
export interface Indexing<O> {
  /** All results of `indexEntry` under which the object is found, without duplicates. */
  readonly entriesOf: (object: O) => readonly string[];
  /**
   * Returns the index entries of two versions of an object. It may omit entries that both share.
   */
  readonly entriesToCompare: (
    before: O,
    after: O,
  ) => readonly [readonly string[], readonly string[]];
  /** Returns the object's name: a key that also supports prefix search. */
  readonly nameOf?: (object: O) => string | undefined;
  /** Whether tables keep their index keys sorted, for reads by range. Default: false. */
  readonly sortsKeys?: boolean;
  readonly createSummary?: () => Summary<O>;
}

/** A set of sorted keys derived from all objects of a table. */
export interface Summary<O> {
  replace(before: O | undefined, after: O | undefined): void;
  keys(): IdCursor;
}

/**
 * Describes a store's data model to the core. `O` is the object type, and `P` is the metadata
 * carried from one log entry to the next.
 */
export interface Model<O extends CoreObject, P> extends Indexing<O> {
  /** A snapshot has these kinds first, and then all others that have objects, sorted by name. */
  readonly kinds: readonly string[];
  /** The newest format version of snapshots that the store can read. Default: 1. */
  readonly snapshotVersionMax?: number;
  /** The plain data of an object that all members have in common. The state hash covers it. */
  replicatedOf(object: O): unknown;
  /** Returns the function that encodes the objects of one snapshot as JSON. */
  createEncoder(): (object: O) => string;
  /**
   * Returns the function that checks and freezes the parsed objects of one snapshot. It throws
   * ShapeError.
   */
  createDecoder(): (value: unknown) => O;
  /** Reads the store's own fields of a snapshot's header. Throws ShapeError. */
  readPosition(header: Readonly<Record<string, unknown>>): P;
}

/** The order of kinds in a snapshot. */
export function compareKinds(first: readonly string[], a: string, b: string): number {
  const rank = (kind: string): number =>
    first.includes(kind) ? first.indexOf(kind) : first.length;
  return rank(a) - rank(b) || (a < b ? -1 : 1);
}
