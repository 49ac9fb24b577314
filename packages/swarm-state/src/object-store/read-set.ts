import { indexEntry } from "../core/table.ts";
import { StoreError } from "../core/errors.ts";
import { slotOfEntry, slotOfKind, slotOfObject } from "./conflicts.ts";
import type { Row } from "./row.ts";
import type { ReadRecorder } from "./view.ts";

/** The read set of one run of a transaction function. */
export class ReadSet implements ReadRecorder {
  readonly slots: Set<number> = new Set<number>();
  /** See `ReadWriteSet.searched`. */
  readonly searched: Set<number> = new Set<number>();
  /** Whether it has tried to read a write whose schema is still running. */
  isInterrupted = false;
  /** The IDs of the written objects whose validation is still running, by kind. */
  #pending: Map<string, Set<string>> | undefined;

  object(kind: string, id: string): void {
    this.slots.add(slotOfObject(kind, id));
  }

  kind(kind: string): void {
    this.slots.add(slotOfKind(kind));
  }

  key(kind: string, index: string, key: string): void {
    this.slots.add(slotOfEntry(kind, indexEntry(index, key)));
    this.searched.add(slotOfKind(kind));
    this.search(kind, "");
  }

  row(row: Row): void {
    if (this.isPending(row)) this.#interrupt();
  }

  search(kind: string, after: string): void {
    for (const id of this.#pending?.get(kind) ?? []) if (id > after) this.#interrupt();
  }

  isPending({ kind, id }: Row): boolean {
    return this.#pending?.get(kind)?.has(id) === true;
  }

  addPending(kind: string, id: string): void {
    this.#pending ??= new Map();
    this.#pending.set(kind, (this.#pending.get(kind) ?? new Set<string>()).add(id));
  }

  clearPending(): void {
    this.#pending = undefined;
  }

  #interrupt(): never {
    this.isInterrupted = true;
    throw new StoreError("busy", "the schema has not answered yet; the transaction will run again");
  }
}
