import { describeValue, dropPromise } from "../helpers/values.ts";
import { StoreError } from "./errors.ts";
import type { CoreChange, CoreObject } from "./model.ts";
import type { Overlay } from "./overlay.ts";
import type { TableReader } from "./table.ts";
import { overlayTables, type PerKind } from "./tables.ts";

/** The writes of one transaction. Only that transaction sees them. */
export class WriteSet<O extends CoreObject> {
  /** The state with the writes so far. */
  readonly tables: PerKind<Overlay<O>>;
  /**
   * The net change per object, in the order of the first write. An object that was created and
   * deleted is left out.
   */
  readonly #changes = new Map<string, CoreChange<O>>();
  readonly #keyOf: (object: O) => string;
  #isOpen = true;

  /** `keyOf` identifies an object among those of all kinds. */
  constructor(below: PerKind<TableReader<O>>, keyOf: (object: O) => string) {
    this.tables = overlayTables(below);
    this.#keyOf = keyOf;
  }

  get changes(): readonly CoreChange<O>[] {
    return [...this.#changes.values()];
  }

  /** Calls the user's function, and ends the transaction. */
  run<Tx, T>(write: (tx: Tx) => T, tx: Tx): T {
    try {
      if (typeof write !== "function") {
        throw new StoreError("misuse", `a transaction is a function, not ${describeValue(write)}`);
      }
      const result = write(tx);
      if (!dropPromise(result)) return result;
      throw new StoreError(
        "misuse",
        "a transaction must be synchronous: do not pass an async function",
      );
    } finally {
      this.#isOpen = false;
    }
  }

  assertOpen(): void {
    if (!this.#isOpen) throw new StoreError("misuse", "the transaction has ended");
  }

  /** Compare-and-set. The version 0 stands for no object. */
  assertVersion({ kind, id, version }: Pick<CoreObject, "kind" | "id" | "version">): void {
    const stored = this.tables.of(kind).get(id);
    if (version === (stored?.version ?? 0)) return;
    const found =
      stored === undefined ? "does not exist" : `has version ${stored.version}, not ${version}`;
    throw new StoreError("out-of-sequence", `${kind} ${id} ${found}: read it again`);
  }

  assertAbsent({ kind, id }: Pick<CoreObject, "kind" | "id">): void {
    if (this.tables.of(kind).get(id) !== undefined) {
      throw new StoreError("exists", `${kind} ${id} already exists`);
    }
  }

  put(type: "create" | "update", object: O): void {
    this.tables.of(object.kind).put(object);
    const key = this.#keyOf(object);
    const first = this.#changes.get(key)?.type ?? type;
    this.#changes.set(key, { type: first === "create" ? "create" : "update", object });
  }

  delete(object: O): void {
    this.tables.of(object.kind).remove(object.id);
    const key = this.#keyOf(object);
    if (this.#changes.get(key)?.type === "create") this.#changes.delete(key);
    else this.#changes.set(key, { type: "delete", object });
  }
}
