import type { IndexKey, IndexOf, Kinds, ObjectOf } from "./kinds.ts";

/** Limits a list to some ids. */
export interface IdRange {
  /** Only ids that begin with this text. */
  readonly prefix?: string | undefined;
  /** Only greater ids. Pass the last id of a page to get the next one. */
  readonly after?: string | undefined;
}

/**
 * Reads the objects of this member. It copies nothing, so it is consistent only until your next
 * `await`.
 * @sealed
 */
export interface ObjectView<K extends Kinds> {
  /** Log index of the state. Pass it as `after` to `watch`, to get all later changes. */
  readonly index: number;
  get<N extends keyof K & string>(kind: N, id: string): ObjectOf<K, N> | undefined;
  /** Lists the objects of a kind, sorted by id. Each object is read when you iterate to it. */
  list<N extends keyof K & string>(kind: N, range?: IdRange): Iterable<ObjectOf<K, N>>;
  count(kind: keyof K & string): number;
  /**
   * The objects with `key` in an index, sorted by id.
   * @throws StoreError `unreadable` while the keys of any object of the kind are unknown.
   */
  listBy<N extends keyof K & string>(
    kind: N,
    index: IndexOf<K, N>,
    key: IndexKey,
    range?: IdRange,
  ): Iterable<ObjectOf<K, N>>;
  /** The number of objects that `listBy` returns, without listing them. */
  countBy<N extends keyof K & string>(kind: N, index: IndexOf<K, N>, key: IndexKey): number;
}
