import { CursorIterable } from "../core/cursor-iterable.ts";
import type { IdCursor } from "../core/sorted-ids.ts";
import type { TableReader } from "../core/table.ts";
import type { PerKind } from "../core/tables.ts";
import { StoreError } from "../errors.ts";
import { SHORT_TEXT_MAX } from "../limits.ts";
import { checkOptions, checkText, wrongArgument } from "./arguments.ts";
import { type Catalog, UNINDEXED } from "./catalog.ts";
import { isIndexKey } from "./kind-rules.ts";
import type { IndexKey, StoredObject } from "./kinds.ts";
import type { Row } from "./row.ts";
import type { IdRange } from "./object-view.ts";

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
  row(row: Row): void;
  /** Records that an index scan continues after this ID. */
  search(kind: string, after: string): void;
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
      () => table.ids(),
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
    const ids = (): IdCursor => {
      const cursor = table.keyed(index, String(key));
      return {
        after: (last) => {
          this.#recorder?.search(kind, last);
          return cursor.after(last);
        },
      };
    };
    return inRange((id) => this.#show(table.get(id)), ids, range);
  }

  countBy(kind: string, index: string, key: IndexKey): number {
    return this.#searched(kind, index, key).countKeyed(index, String(key));
  }

  #show(row: Row | undefined): StoredObject | undefined {
    if (row !== undefined) this.#recorder?.row(row);
    return row?.shown;
  }

  #table(kind: string): TableReader<Row> {
    this.#catalog.rulesOf(kind);
    return this.#rows.tables.of(kind);
  }

  #searched(kind: string, index: string, key: IndexKey): TableReader<Row> {
    const { indexNames } = this.#catalog.rulesOf(kind);
    if (!indexNames.includes(index)) {
      throw new StoreError(
        "misuse",
        `${index} is not an index; ${kind} has ${indexNames.join(", ") || "none"}`,
      );
    }
    if (!isIndexKey(key)) throw wrongArgument("a key", "a string, a number or a boolean", key);
    this.#recorder?.key(kind, index, String(key));
    const table = this.#rows.tables.of(kind);
    // An object that could not be indexed may have this key. Fail, because an incomplete result
    // would look complete.
    const failure = table.get(table.keyed(...UNINDEXED).after("") ?? "")?.failure;
    if (failure !== undefined) throw failure;
    return table;
  }
}

function inRange(
  get: (id: string) => StoredObject | undefined,
  ids: () => IdCursor,
  range: IdRange,
): Iterable<StoredObject> {
  checkOptions(range, ["prefix", "after"]);
  const { prefix = "", after = "" } = range;
  checkText("prefix", prefix);
  checkText("after", after);
  const start = (): IdCursor => withPrefix(ids(), prefix);
  return new CursorIterable({ get }, start, after >= prefix ? after : justBefore(prefix));
}

function withPrefix(ids: IdCursor, prefix: string): IdCursor {
  return {
    after(last) {
      const id = ids.after(last);
      return id?.startsWith(prefix) === true ? id : undefined;
    },
  };
}

/** A text that is less than `prefix`, with no possible id between them. */
function justBefore(prefix: string): string {
  const last = prefix.charCodeAt(prefix.length - 1);
  const lower = last === 0 ? "" : String.fromCharCode(last - 1).padEnd(SHORT_TEXT_MAX, "\uffff");
  return prefix.slice(0, -1) + lower;
}
