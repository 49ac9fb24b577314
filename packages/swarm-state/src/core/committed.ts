import { describeValue, isBytes } from "../helpers/values.ts";
import { StoreError } from "./errors.ts";
import { SnapshotCapture } from "./capture.ts";
import { compareKinds, type CoreChange, type CoreObject, type Model } from "./model.ts";
import { SNAPSHOT_VERSION } from "./snapshot-format.ts";
import { readSnapshot, snapshotOf } from "./snapshot.ts";
import { HashSum, type StateHash } from "./state-hash.ts";
import type { Table } from "./table.ts";
import { createTables, type PerKind } from "./tables.ts";

/**
 * Objects that the store collects for a new snapshot with each applied entry. Reading the snapshot
 * collects the others.
 */
const CAPTURED_OBJECTS_PER_ENTRY = 100;

/** The objects after all applied entries, with their snapshots. */
export class CommittedState<O extends CoreObject, P extends object> {
  tables: PerKind<Table<O>>;
  /** Log index of the last applied entry. */
  index = 0;
  /** The latest `updatedAtMs` of any object. */
  writtenAtMs: number = Number.NEGATIVE_INFINITY;
  readonly #model: Model<O, P>;
  /** States of snapshots that are not complete yet. */
  readonly #captures = new Set<SnapshotCapture<O>>();
  #hashSum: HashSum<O>;

  constructor(model: Model<O, P>) {
    this.#model = model;
    this.tables = createTables(model);
    this.#hashSum = new HashSum(model);
  }

  get hash(): StateHash {
    return this.#hashSum.value;
  }

  /** Checks what the log passes as the next entry. */
  checkEntry(index: number, data: Uint8Array): void {
    if (!Number.isSafeInteger(index) || index <= this.index) {
      throw new StoreError(
        "misuse",
        `entries are applied in order, and only once: got ${describeValue(index)} after ${this.index}. Each start of a log needs a new store`,
      );
    }
    if (!isBytes(data)) {
      throw new StoreError("misuse", `entry ${index} is ${describeValue(data)}, not a Uint8Array`);
    }
  }

  commit(index: number, changes: readonly CoreChange<O>[]): void {
    for (const { type, object } of changes) {
      for (const capture of this.#captures) capture.keep(object.kind, object.id);
      if (type === "delete") {
        this.tables.of(object.kind).remove(object.id);
        this.#hashSum.remove(object);
      } else {
        this.tables.of(object.kind).put(object);
        this.#hashSum.put(object);
      }
      this.writtenAtMs = Math.max(this.writtenAtMs, object.updatedAtMs);
    }
    this.#collect();
    this.index = index;
  }

  /** Captures the state. Releases that do not know the format `version` refuse the snapshot. */
  snapshot(position: P, version: number = SNAPSHOT_VERSION): AsyncIterable<Uint8Array> {
    const first = this.#model.kinds;
    const used = this.tables.kinds().filter((kind) => this.tables.of(kind).count() > 0);
    const kinds = [...new Set([...first, ...used])].sort((a, b) => compareKinds(first, a, b));
    const capture = new SnapshotCapture(this.tables, kinds);
    this.#captures.add(capture);
    this.#collect();
    return snapshotOf(capture, { index: this.index, ...position }, this.#model, version);
  }

  /**
   * Replaces all objects, and calls `onRestored` before any other code sees them. If it rejects,
   * nothing has changed.
   */
  async restore(
    index: number,
    chunks: AsyncIterable<Uint8Array>,
    onRestored: (position: P) => void,
  ): Promise<void> {
    const before = { index: this.index, tables: this.tables };
    const { header, tables, hashSum, writtenAtMs } = await readSnapshot(chunks, this.#model);
    if (header.index > index || !Number.isSafeInteger(index)) {
      throw new StoreError(
        "damaged",
        `the snapshot has index ${header.index}, which is after ${index}`,
      );
    }
    if (this.index !== before.index || this.tables !== before.tables) {
      throw new StoreError(
        "misuse",
        "the state changed during restore(); do not apply entries until it is done",
      );
    }
    this.tables = tables;
    this.#hashSum = hashSum;
    // The captures refer to the replaced tables, which no longer change.
    this.#captures.clear();
    this.index = index;
    this.writtenAtMs = writtenAtMs;
    onRestored(header);
  }

  /** Advances the captures, so that even one that is never read completes. */
  #collect(): void {
    for (const capture of this.#captures) {
      if (capture.collect(CAPTURED_OBJECTS_PER_ENTRY)) this.#captures.delete(capture);
    }
  }
}
