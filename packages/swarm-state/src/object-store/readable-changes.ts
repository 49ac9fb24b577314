import type { Catalog } from "./catalog.ts";
import type { StoredObject } from "./kinds.ts";
import type { Row, RowChange } from "./row.ts";

/**
 * Keeps the values of a newer format that this program cannot read out of events, where they would
 * end each watch. For a watch, such an object stays as it last was, until it is deleted.
 */
export class ReadableChanges {
  readonly #catalog: Catalog;
  readonly #lastReadable = new WeakMap<StoredObject, Row | undefined>();

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /** Call it for the changes of each entry, in order. */
  filter(changes: readonly RowChange[]): RowChange[] {
    const readable: RowChange[] = [];
    for (const change of changes) {
      const previous = change.previous && this.#readable(change.previous);
      if (change.type === "delete") {
        const object = this.#readable(change.object);
        if (object !== undefined) readable.push({ ...change, object });
      } else if (this.#catalog.isOmitted(change.object)) {
        this.#lastReadable.set(change.object.stored, previous);
      } else {
        const type = previous === undefined ? "create" : "update";
        readable.push({ type, object: change.object, previous });
      }
    }
    return readable;
  }

  #readable(row: Row): Row | undefined {
    return this.#catalog.isOmitted(row) ? this.#lastReadable.get(row.stored) : row;
  }
}
