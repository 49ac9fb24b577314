import type { Snapshot } from "../entry.ts";
import type { LogIndex } from "../ids.ts";

const index = (value: number): LogIndex => value as LogIndex;

/** Tracks which part of the log is not known to be durable yet. */
export class Unstable {
  #from: LogIndex;
  #unwrittenFrom: LogIndex;
  #snapshot: Snapshot | undefined = undefined;
  #snapshotWriting = false;

  constructor(from: LogIndex) {
    this.#from = from;
    this.#unwrittenFrom = from;
  }

  /** First index that is not known to be durable. */
  get from(): LogIndex {
    return this.#from;
  }
  /** First index that was not returned for writing yet. */
  get unwrittenFrom(): LogIndex {
    return this.#unwrittenFrom;
  }
  /** A received snapshot that is not durable and applied yet. */
  get snapshot(): Snapshot | undefined {
    return this.#snapshot;
  }
  /** The same snapshot, until it is returned for writing. */
  get unwrittenSnapshot(): Snapshot | undefined {
    return this.#snapshotWriting ? undefined : this.#snapshot;
  }

  /** Records that entries from `first` on were replaced, so the stored ones are outdated. */
  overwritten(first: LogIndex): void {
    this.#from = index(Math.min(this.#from, first));
    this.#unwrittenFrom = index(Math.min(this.#unwrittenFrom, first));
  }

  /**
   * Records that the snapshot and all entries up to and including `last` were returned for writing.
   */
  writing(last: LogIndex): void {
    this.#unwrittenFrom = index(Math.max(this.#unwrittenFrom, last + 1));
    this.#snapshotWriting = this.#snapshot !== undefined;
  }

  /** Records that all entries up to and including `last` are durable. */
  durable(last: LogIndex): void {
    this.#from = index(Math.max(this.#from, last + 1));
    this.#unwrittenFrom = index(Math.max(this.#unwrittenFrom, this.#from));
  }

  /** Records that the snapshot at `at` is durable and applied. A newer one is kept. */
  snapshotDurable(at: LogIndex): void {
    if (this.#snapshot?.metadata.index !== at) return;
    this.#snapshot = undefined;
    this.#snapshotWriting = false;
  }

  restore(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#snapshotWriting = false;
    this.#from = index(snapshot.metadata.index + 1);
    this.#unwrittenFrom = this.#from;
  }
}
