import type { IndexKey, IndexOf, Kinds, ObjectOf } from "./kinds.ts";

/** The bounds, direction and length of a range. All bounds that are given apply. */
export interface RangeOptions<Bound> {
  /** Only ids or keys that begin with this text. */
  readonly prefix?: string | undefined;
  /** The exclusive lower bound. */
  readonly gt?: Bound | undefined;
  /** The inclusive lower bound. */
  readonly gte?: Bound | undefined;
  /** The exclusive upper bound. */
  readonly lt?: Bound | undefined;
  /** The inclusive upper bound. */
  readonly lte?: Bound | undefined;
  /** The maximum number of objects, at least 1. Default: all. */
  readonly limit?: number | undefined;
  /** Whether to read in descending order. Default: false. */
  readonly reverse?: boolean | undefined;
}

/** Limits a list to some ids. */
export interface IdRange extends RangeOptions<string> {
  /** Only ids that follow this one in the list. Pass the last id of a page to get the next one. */
  readonly after?: string | undefined;
}

/**
 * A range of the keys of an index. Numbers as bounds select numeric keys, in numeric order. Strings
 * or a prefix compare all keys as text. With neither, numeric keys come first, then the others.
 */
export interface KeyRange extends RangeOptions<string | number> {
  /** Where to continue: the `next` of the previous page. */
  readonly after?: PageCursor | undefined;
}

/** A position in an index. It is JSON data, valid on every member, and outlives its object. */
export interface PageCursor {
  readonly key: string;
  readonly id: string;
}

/** The result of {@link ObjectView.pageBy}. */
export interface Page<T> {
  readonly objects: readonly T[];
  /** The cursor to pass as `after` for the next page. Undefined on the last page. */
  readonly next: PageCursor | undefined;
}

/**
 * Reads the objects of this member. It copies nothing, so it is consistent only until your next
 * `await`.
 */
export interface ObjectView<K extends Kinds> {
  /**
   * Log index of the state, which advances with it. `watch({ after: view.index })` on this member
   * misses no change since the view's reads, even after an `await`. To use the index later or
   * elsewhere, copy it before the first `await`.
   */
  readonly index: number;
  get<N extends keyof K & string>(kind: N, id: string): ObjectOf<K, N> | undefined;
  /** Lists the objects of a kind, sorted by id. Each object is read when you iterate to it. */
  list<N extends keyof K & string>(kind: N, range?: IdRange): Iterable<ObjectOf<K, N>>;
  count(kind: keyof K & string): number;
  /**
   * The objects with `key` in an index, sorted by id. Objects of a newer format that this program
   * cannot read are omitted, and reported to `onError`.
   * @throws StoreError `unreadable` while a migration or an index fails on an object of the kind.
   */
  listBy<N extends keyof K & string>(
    kind: N,
    index: IndexOf<K, N>,
    key: IndexKey,
    range?: IdRange,
  ): Iterable<ObjectOf<K, N>>;
  /** The number of objects that `listBy` returns, without listing them. */
  countBy<N extends keyof K & string>(kind: N, index: IndexOf<K, N>, key: IndexKey): number;
  /**
   * Reads a range of an index, sorted by key and then by id. An object appears once for each of its
   * keys in the range. In a transaction, the result depends on every object of the kind.
   * @throws StoreError `unreadable` while a migration or an index fails on an object of the kind.
   */
  pageBy<N extends keyof K & string>(
    kind: N,
    index: IndexOf<K, N>,
    range?: KeyRange,
  ): Page<ObjectOf<K, N>>;
}
