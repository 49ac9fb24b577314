import { isNewer, entryKeyOf, type TableEntry } from "./entry.ts";
import { hashOfBytes, hashOfText, mix32 } from "../internal/hash.ts";
import { BucketDigest } from "../internal/bucket-digest.ts";
import { tableEntriesMax, tableTimeLeadMax } from "../limits.ts";

/** Number of digest buckets. Keys are assigned to them by their hash. */
export const TABLE_BUCKETS = 256;

/** Called for each stored entry, whether it is new or replaces another one. */
export type OnStored = (entry: TableEntry) => void;

/**
 * This node's copy of all tables, including deleted entries for a while. It decides which entry
 * wins. Notifications and the hiding of entries are handled elsewhere.
 */
export class TableStore {
  /** Digest of the entries that are not deleted: equal on two nodes with equal tables. */
  readonly digest: BucketDigest = new BucketDigest(TABLE_BUCKETS);
  readonly #entries = new Map<string, TableEntry>();
  readonly #onStored: OnStored;
  #time = 0;

  constructor(onStored: OnStored) {
    this.#onStored = onStored;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(topic: string, key: string): TableEntry | undefined {
    return this.#entries.get(entryKeyOf({ topic, key }));
  }

  entries(): IterableIterator<TableEntry> {
    return this.#entries.values();
  }

  /** Writes an entry of `owner`, with a later time than every known entry. */
  write(entry: Omit<TableEntry, "time" | "deletedMs">, nowMs: number): TableEntry {
    this.#time += 1;
    const deletedMs = entry.value === undefined ? nowMs : undefined;
    const written = { ...entry, time: this.#time, deletedMs };
    this.#set(written);
    return written;
  }

  /** Merges an entry from another node. Returns true if it was new. */
  merge(entry: TableEntry): boolean {
    if (entry.time > this.#time + tableTimeLeadMax) return false;
    this.#time = Math.max(this.#time, entry.time);
    const known = this.#entries.get(entryKeyOf(entry));
    if (known === undefined ? this.size >= tableEntriesMax : !isNewer(entry, known)) return false;
    this.#set(entry);
    return true;
  }

  /**
   * Forgets deletions from before a time, and all entries of owners for which `isGone` returns
   * true.
   */
  forget(beforeMs: number, isGone: (owner: string) => boolean): void {
    for (const [entryKey, entry] of this.#entries) {
      if ((entry.deletedMs ?? Infinity) >= beforeMs && !isGone(entry.owner)) continue;
      this.#toggleDigest(entryKey, entry);
      this.#entries.delete(entryKey);
    }
  }

  #set(entry: TableEntry): void {
    const entryKey = entryKeyOf(entry);
    const before = this.#entries.get(entryKey);
    if (before !== undefined) this.#toggleDigest(entryKey, before);
    this.#entries.set(entryKey, entry);
    this.#toggleDigest(entryKey, entry);
    this.#onStored(entry);
  }

  // Adds an entry to the digest or removes it. Tombstones are excluded, because nodes expire them
  // at different times.
  #toggleDigest(entryKey: string, { time, owner, value }: TableEntry): void {
    if (value === undefined) return;
    // Includes the value, because a restarted owner may write a different value with the same
    // Lamport time.
    const content = hashOfText(`${entryKey} ${owner}`) ^ hashOfBytes(value);
    this.digest.toggle(hashOfText(entryKey), mix32(content + Math.imul(time, 0x9e3779b1)));
  }
}

/** The hash that assigns entries to the buckets of {@link TableStore.digest}. */
export function hashEntryKey(entry: TableEntry): number {
  return hashOfText(entryKeyOf(entry));
}
