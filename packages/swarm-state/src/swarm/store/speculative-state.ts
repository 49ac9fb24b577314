import type { Overlay } from "../../core/overlay.ts";
import { overlayTables, type PerKind } from "../../core/tables.ts";
import { objectKey, type SwarmObject } from "../objects/object.ts";
import type { Change } from "./store.ts";
import type { SwarmTables } from "./tables/tables.ts";

/** The speculative state: the committed tables plus all transactions in flight. */
export class SpeculativeState {
  readonly tables: PerKind<Overlay<SwarmObject>>;
  readonly #committed: SwarmTables;
  /** For each object written in flight: the last change, and the token of its transaction. */
  readonly #writers = new Map<string, { readonly change: Change; readonly token: number }>();

  constructor(committed: SwarmTables) {
    this.#committed = committed;
    this.tables = overlayTables(committed);
  }

  /** Adds the changes of a transaction. */
  add(token: number, changes: readonly Change[]): void {
    for (const change of changes) {
      const { object } = change;
      if (change.type === "delete") this.tables.of(object.kind).remove(object.id);
      else this.tables.of(object.kind).put(object);
      this.#writers.set(keyOf(change), { change, token });
    }
  }

  /**
   * Removes the changes of an applied transaction, except where a later one wrote the object again.
   */
  release(token: number, changes: readonly Change[]): void {
    for (const change of changes) {
      if (this.#writers.get(keyOf(change))?.token === token) {
        this.tables.of(change.object.kind).clear(change.object.id);
        this.#writers.delete(keyOf(change));
      } else {
        this.#resolveSpecIndex(change, token);
      }
    }
  }

  /**
   * Resolves the provisional `specIndex` of a later change that kept this transaction's spec, now
   * that the log index is known.
   */
  #resolveSpecIndex({ object: { kind, id } }: Change, token: number): void {
    const later = this.tables.of(kind).get(id);
    if (later?.specIndex !== -token) return;
    const specIndex = this.#committed.of(kind).get(id)?.version;
    this.tables.of(kind).put(Object.freeze({ ...later, specIndex }));
  }

  /** Removes all changes. */
  clear(): void {
    for (const { change } of this.#writers.values()) {
      this.tables.of(change.object.kind).clear(change.object.id);
    }
    this.#writers.clear();
  }
}

function keyOf(change: Change): string {
  return objectKey(change.object.kind, change.object.id);
}
