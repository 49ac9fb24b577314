import { CommittedState } from "../core/committed.ts";
import type { Catalog } from "./catalog.ts";
import { ConflictDetector } from "./conflicts.ts";
import { type Change, LEASE_FORMAT, modelOf, type SavedPosition } from "./formats.ts";
import type { StoredObject } from "./kinds.ts";
import { LeaseSchedule } from "./leases/schedule.ts";
import { type Row, type RowChange, objectAfterPut } from "./row.ts";

/** The replicated state of an object store, identical on all members. */
export class ObjectState extends CommittedState<Row, SavedPosition> {
  conflicts: ConflictDetector = new ConflictDetector();
  schedule: LeaseSchedule = new LeaseSchedule();
  /** Grows whenever objects may have been migrated. Local to this member. */
  migrationChanges = 0;
  /** The size of all objects. */
  bytes = 0;
  readonly #catalog: Catalog;
  /** The size of the objects that the current `load` has decoded. */
  #loadedBytes = 0;

  constructor(catalog: Catalog) {
    super(modelOf((stored) => this.#decodeRow(stored)));
    this.#catalog = catalog;
  }

  /** The format that a member must support to hold this state. */
  get format(): number {
    return this.schedule.isInUse ? LEASE_FORMAT : 1;
  }

  save(): AsyncIterable<Uint8Array> {
    return this.snapshot({ ...this.conflicts.save(), leases: this.schedule.save() }, this.format);
  }

  /** Replaces the state with a snapshot. Calls `onLoaded` before any other code sees it. */
  load(index: number, chunks: AsyncIterable<Uint8Array>, onLoaded: () => void): Promise<void> {
    this.#loadedBytes = 0;
    return this.restore(index, chunks, (saved) => {
      this.conflicts = new ConflictDetector(saved);
      this.schedule = new LeaseSchedule(saved.leases);
      this.bytes = this.#loadedBytes;
      this.migrationChanges += 1;
      onLoaded();
    });
  }

  /** Changes what this program derives from a stored object, unless that is gone. */
  replace(row: Row, next: Row): void {
    const table = this.tables.of(row.kind);
    if (table.get(row.id) === row) table.put(next);
    this.migrationChanges += 1;
  }

  /** Applies changes of the entry at `index`, at most one for each object. */
  write(index: number, written: readonly Change[], nowMs: number): readonly RowChange[] {
    const changes: RowChange[] = [];
    for (const change of written) {
      const previous = this.tables.of(change.kind).get(change.id);
      this.bytes -= previous?.bytes ?? 0;
      if ("value" in change) {
        const object = this.#catalog.rowOf(objectAfterPut(change, previous, index, nowMs));
        this.bytes += object.bytes;
        changes.push({ type: previous === undefined ? "create" : "update", object, previous });
      } else if (previous !== undefined) {
        changes.push({ type: "delete", object: previous, previous: undefined });
      }
    }
    if (changes.some(({ type, object }) => type !== "delete" && object.shown !== object.stored)) {
      this.migrationChanges += 1;
    }
    this.commit(index, changes);
    return changes;
  }

  #decodeRow(stored: StoredObject): Row {
    const row = this.#catalog.rowOf(stored);
    this.#loadedBytes += row.bytes;
    return row;
  }
}
