import { CursorIterable } from "../core/cursor-iterable.ts";
import { scanIndex } from "../core/index-scan.ts";
import { narrow, within, withPrefix } from "../core/interval.ts";
import type { IdCursor } from "../core/sorted-ids.ts";
import type { TableReader } from "../core/table.ts";
import type { PerKind } from "../core/tables.ts";
import { StoreError } from "../core/errors.ts";
import { checkText, wrongArgument } from "./arguments.ts";
import { type Catalog, UNINDEXED } from "./catalog.ts";
import { isIndexKey } from "./kind-rules.ts";
import type { IndexKey, StoredObject } from "./kinds.ts";
import type { IdRange, KeyRange, Page, PageCursor } from "./object-view.ts";
import { checkIdRange, checkKeyRange } from "./range-checks.ts";
import type { Row } from "./row.ts";

/** The tables of objects, and the log index that they reflect. */
export interface Rows {
  readonly tables: PerKind<TableReader<Row>>;
  readonly index: number;
}

/** Records the reads of a view. */
export interface ReadRecorder {
  object(kind: string, id: string): void;
  kind(kind: string): void;
  key(kind: string, index: string, key: string): void;
  row?(row: Row): void;
  /** Records that an index scan continues after this ID. */
  search?(kind: string, after: string): void;
  /** Records that the index of the view was read. */
  index?(): void;
}

/** Implements `ObjectView`. */
export class RowView {
  readonly #catalog: Catalog;
  readonly #rows: Rows;
  readonly #recorder: ReadRecorder | undefined;

  constructor(catalog: Catalog, rows: Rows, recorder?: ReadRecorder) {
    this.#catalog = catalog;
    this.#rows = rows;
    this.#recorder = recorder;
  }

  get index(): number {
    this.#recorder?.index?.();
    return this.#rows.index;
  }

  get(kind: string, id: string): StoredObject | undefined {
    const table = this.#table(kind);
    checkText("an id", id);
    this.#recorder?.object(kind, id);
    return this.#show(table.get(id));
  }

  list(kind: string, range: IdRange = {}): Iterable<StoredObject> {
    const table = this.#table(kind);
    this.#recorder?.kind(kind);
    return inRange(
      (id) => this.#show(table.get(id)),
      (reverse) => table.ids(reverse),
      range,
    );
  }

  count(kind: string): number {
    const table = this.#table(kind);
    this.#recorder?.kind(kind);
    return table.count();
  }

  listBy(kind: string, index: string, key: IndexKey, range: IdRange = {}): Iterable<StoredObject> {
    const table = this.#searched(kind, index, key);
    const ids = (reverse: boolean): IdCursor => {
      const cursor = table.keyed(index, String(key), reverse);
      return {
        after: (last) => {
          this.#recorder?.search?.(kind, reverse ? "" : last);
          return cursor.after(last);
        },
      };
    };
    return inRange((id) => this.#show(table.get(id)), ids, range);
  }

  countBy(kind: string, index: string, key: IndexKey): number {
    return this.#searched(kind, index, key).countKeyed(index, String(key));
  }

  pageBy(kind: string, index: string, range: KeyRange = {}): Page<StoredObject> {
    this.#checkIndex(kind, index);
    checkKeyRange(range);
    // Conflict slots are hashes, which cannot express a range.
    this.#recorder?.kind(kind);
    this.#recorder?.search?.(kind, "");
    const table = this.#fullyIndexed(kind);
    const objects: StoredObject[] = [];
    let last: PageCursor | undefined;
    for (const position of scanIndex(table, index, range)) {
      if (objects.length === range.limit) return { objects, next: last };
      const object = this.#show(table.get(position.id));
      if (object !== undefined) objects.push(object);
      last = position;
    }
    return { objects, next: undefined };
  }

  #show(row: Row | undefined): StoredObject | undefined {
    if (row !== undefined) this.#recorder?.row?.(row);
    return row?.shown;
  }

  #table(kind: string): TableReader<Row> {
    this.#catalog.rulesOf(kind);
    return this.#rows.tables.of(kind);
  }

  #checkIndex(kind: string, index: string): void {
    const { indexNames } = this.#catalog.rulesOf(kind);
    if (!indexNames.includes(index)) {
      throw new StoreError(
        "misuse",
        `${index} is not an index; ${kind} has ${indexNames.join(", ") || "none"}`,
      );
    }
  }

  #searched(kind: string, index: string, key: IndexKey): TableReader<Row> {
    this.#checkIndex(kind, index);
    if (!isIndexKey(key)) throw wrongArgument("a key", "a string, a number or a boolean", key);
    this.#recorder?.key(kind, index, String(key));
    return this.#fullyIndexed(kind);
  }

  #fullyIndexed(kind: string): TableReader<Row> {
    const table = this.#rows.tables.of(kind);
    // An object that could not be indexed may have any key. Fail, because an incomplete result
    // would look complete.
    const failure = table.get(table.keyed(...UNINDEXED).after("") ?? "")?.failure;
    if (failure !== undefined) throw failure;
    return table;
  }
}

function inRange(
  get: (id: string) => StoredObject | undefined,
  ids: (reverse: boolean) => IdCursor,
  range: IdRange,
): Iterable<StoredObject> {
  checkIdRange(range);
  const { prefix = "", after = "", limit = Infinity, reverse = false } = range;
  let interval = narrow(withPrefix(prefix), range, String);
  if (after !== "") interval = narrow(interval, reverse ? { lt: after } : { gt: after }, String);
  return new CursorIterable({ get }, () => limited(within(ids(reverse), interval, reverse), limit));
}

function limited(ids: IdCursor, limit: number): IdCursor {
  let steps = 0;
  return { after: (last) => (steps++ < limit ? ids.after(last) : undefined) };
}
