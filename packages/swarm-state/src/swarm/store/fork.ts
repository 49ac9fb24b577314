import { checkedTime } from "../../core/options.ts";
import type { Overlay } from "../../core/overlay.ts";
import { overlayTables, type PerKind } from "../../core/tables.ts";
import { StoreError } from "../../core/errors.ts";
import type { ObjectKind, SwarmObject } from "../objects/object.ts";
import type { Change, ChangeEvent, StateFork, Transaction, View } from "./store.ts";
import type { SwarmTables } from "./tables/tables.ts";
import { OpenTransaction } from "./transaction.ts";
import { TablesView } from "./view.ts";

/** The initial state of a fork. */
export interface ForkSetup {
  /** The store's tables. The store calls {@link Fork.keep} before it changes them. */
  readonly tables: SwarmTables;
  readonly index: number;
  readonly now: () => number;
  readonly onClose: () => void;
}

/**
 * A copy-on-write fork of the store. It holds only its own writes and the old version of each
 * object that the store changes.
 */
export class Fork implements StateFork {
  readonly #setup: ForkSetup;
  readonly #tables: PerKind<Overlay<SwarmObject>>;
  readonly #listeners = new Set<(event: ChangeEvent) => void>();
  #index: number;
  #isOpen = true;

  constructor(setup: ForkSetup) {
    this.#setup = setup;
    this.#tables = overlayTables(setup.tables);
    this.#index = setup.index;
  }

  view(): View {
    return new TablesView(this.#tables, () => this.#index);
  }

  update<T>(write: (tx: Transaction) => T): T {
    if (!this.#isOpen) throw new StoreError("misuse", "the fork is closed");
    const nowMs = checkedTime(this.#setup.now());
    const setup = { below: this.#tables, index: this.#index, nowMs, provisionalVersion: -1 };
    const tx = new OpenTransaction(setup);
    const { result, changes: written } = tx.run(write);
    const index = ++this.#index;
    const changes = written.map((change) => this.#apply(change, index));
    for (const listener of this.#listeners) listener({ index, changes, restored: false });
    return result;
  }

  subscribe(listener: (event: ChangeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  close(): void {
    this.#isOpen = false;
    this.#setup.onClose();
  }

  /** Preserves an object's current version, or its absence, before the store changes it. */
  keep(kind: ObjectKind, id: string): void {
    const table = this.#tables.of(kind);
    const object = table.get(id);
    if (object === undefined) table.remove(id);
    else table.put(object);
  }

  #apply(change: Change, version: number): Change {
    const table = this.#tables.of(change.object.kind);
    if (change.type === "delete") {
      table.remove(change.object.id);
      return change;
    }
    const object = Object.freeze({ ...change.object, version });
    table.put(object);
    return { type: change.type, object };
  }
}
