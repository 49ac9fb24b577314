import { CommittedState } from "../core/committed.ts";
import type { Catalog } from "./catalog.ts";
import { ConflictDetector, type SavedConflicts } from "./conflicts.ts";
import { type Entry, modelOf } from "./formats.ts";
import { type Row, objectAfterPut } from "./row.ts";
import type { ObjectChange } from "./store.ts";

/** The replicated state of an object store, identical on all members. */
export class ObjectState extends CommittedState<Row, SavedConflicts> {
  conflicts: ConflictDetector = new ConflictDetector();
  /** Grows whenever objects may have been migrated. Local to this member. */
  migrationChanges = 0;
  readonly #catalog: Catalog;

  constructor(catalog: Catalog) {
    super(modelOf(catalog));
    this.#catalog = catalog;
  }

  /** Changes what this program derives from a stored object, unless that is gone. */
  replace(row: Row, next: Row): void {
    const table = this.tables.of(row.kind);
    if (table.get(row.id) === row) table.put(next);
    this.migrationChanges += 1;
  }

  /**
   * Applies an entry that has no conflict. Returns the changes to the kinds that this program
   * knows.
   */
  write(index: number, entry: Entry): readonly ObjectChange[] {
    const changes: ObjectChange<Row>[] = [];
    for (const change of entry.changes) {
      const previous = this.tables.of(change.kind).get(change.id);
      if ("value" in change) {
        const object = this.#catalog.rowOf(objectAfterPut(change, previous, index, entry.nowMs));
        changes.push({ type: previous === undefined ? "create" : "update", object, previous });
      } else if (previous !== undefined) {
        changes.push({ type: "delete", object: previous, previous: undefined });
      }
    }
    if (changes.some(({ type, object }) => type !== "delete" && object.shown !== object.stored)) {
      this.migrationChanges += 1;
    }
    this.commit(index, changes);
    this.conflicts.note(index, entry);
    return changes
      .filter(({ object }) => this.#catalog.knows(object.kind))
      .map(({ type, object, previous }) =>
        Object.freeze({ type, object: object.shown, previous: previous?.shown }),
      );
  }
}
