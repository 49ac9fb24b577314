import { OBJECT_KINDS, type ObjectKind } from "../objects/object.ts";
import { Overlay } from "./overlay.ts";
import { Table, type TableReader } from "./table.ts";

/** One table per kind of object. */
export type TablesOf<T extends TableReader> = Readonly<Record<ObjectKind, T>>;

function perKind<T extends TableReader>(make: (kind: ObjectKind) => T): TablesOf<T> {
  // Each transaction calls this, and `Object.fromEntries` takes several times as long.
  const tables: Partial<Record<ObjectKind, T>> = {};
  for (const kind of OBJECT_KINDS) tables[kind] = make(kind);
  return tables as TablesOf<T>;
}

export function createTables(): TablesOf<Table> {
  return perKind(() => new Table());
}

/** Creates an empty overlay on each table. */
export function overlayTables(below: TablesOf<TableReader>): TablesOf<Overlay> {
  return perKind((kind) => new Overlay(below[kind]));
}
