import type { CoreObject, Indexing } from "./model.ts";
import { Overlay } from "./overlay.ts";
import { Table, type TableReader } from "./table.ts";

/**
 * One table for each kind. It is created at its first use, because most transactions use few kinds.
 */
export class PerKind<T> {
  readonly #tables = new Map<string, T>();
  readonly #create: (kind: string) => T;

  constructor(create: (kind: string) => T) {
    this.#create = create;
  }

  of(kind: string): T {
    let table = this.#tables.get(kind);
    if (table === undefined) this.#tables.set(kind, (table = this.#create(kind)));
    return table;
  }

  /** The kinds that were used so far. */
  kinds(): string[] {
    return [...this.#tables.keys()];
  }
}

export function createTables<O extends CoreObject>(indexing: Indexing<O>): PerKind<Table<O>> {
  return new PerKind(() => new Table(indexing));
}

/** Creates an empty overlay on each table. */
export function overlayTables<O extends CoreObject>(
  below: PerKind<TableReader<O>>,
): PerKind<Overlay<O>> {
  return new PerKind((kind) => new Overlay(below.of(kind)));
}
