import type { Entry, HardState, SnapshotMetadata } from "@waggle/raft-core";
import type { StoredState } from "../../store.ts";
import type { Item } from "./items.ts";

/** Reconstructs the state from items in the order in which they were written. */
export class LogReplay {
  #hardState: HardState | undefined;
  #snapshot: SnapshotMetadata | undefined;
  #entries: Entry[] = [];

  /** Applies an item. Returns an error message if it cannot follow the earlier ones. */
  apply(item: Item): string | undefined {
    switch (item.kind) {
      case "mark":
        return undefined;
      case "hard-state":
        this.#hardState = item.hardState;
        return undefined;
      case "snapshot":
        this.#snapshot = item.metadata;
        return undefined;
      case "normal":
      case "conf-change":
      case "conf-change-v2":
        return this.#takeEntry(item);
    }
  }

  get snapshot(): SnapshotMetadata | undefined {
    return this.#snapshot;
  }

  /** Restores the previous snapshot, because the last one was never installed. */
  restoreSnapshot(snapshot: SnapshotMetadata | undefined): void {
    this.#snapshot = snapshot;
  }

  /** Returns an error message if the log is incomplete. */
  check(): string | undefined {
    const floor = this.#snapshot?.index ?? 0;
    const first = this.#entries[0];
    const last = this.#entries.at(-1);
    if (first === undefined || last === undefined) return undefined;
    if (first.index > floor + 1) {
      return `entries are missing between the snapshot at ${floor} and the first entry, ${first.index}`;
    }
    return last.index < floor
      ? `the log ends at entry ${last.index}, before the snapshot at ${floor}`
      : undefined;
  }

  state(): StoredState {
    return { hardState: this.#hardState, snapshot: this.#snapshot, entries: this.#entries };
  }

  #takeEntry(entry: Entry): string | undefined {
    const first = this.#entries[0]?.index ?? entry.index;
    const next = first + this.#entries.length;
    if (entry.index > next) {
      return `entries are missing: entry ${entry.index} follows entry ${next - 1}`;
    }
    if (entry.index < next) this.#entries.length = Math.max(entry.index - first, 0);
    this.#entries.push(entry);
    return undefined;
  }
}
