import type { IdCursor } from "./sorted-ids.ts";
import type { TableReader } from "./table.ts";

type Objects = Pick<TableReader<unknown>, "get">;

/**
 * The objects of a cursor. Can be iterated several times, and while objects are written: each
 * object appears at most once, in its current version.
 */
export class CursorIterable<T> implements Iterable<T> {
  // A class, because creating a generator function for each list takes longer than reading a short
  // list.
  readonly #table: Objects;
  readonly #start: () => IdCursor;
  readonly #after: string;

  constructor(table: Objects, start: () => IdCursor, after = "") {
    this.#table = table;
    this.#start = start;
    this.#after = after;
  }

  /** Otherwise `JSON.stringify` would write an empty object. */
  toJSON(): T[] {
    return [...this];
  }

  *[Symbol.iterator](): Iterator<T> {
    const cursor = this.#start();
    for (let id = cursor.after(this.#after); id !== undefined; id = cursor.after(id)) {
      const object = this.#table.get(id);
      if (object !== undefined) yield object as T;
    }
  }
}
