/** An immutable table entry, or the tombstone of a deleted one. */
export interface TableEntry {
  readonly topic: string;
  readonly key: string;
  /**
   * Name of the member that wrote it. Only the owner can delete it; a `put` by another member takes
   * the key over.
   */
  readonly owner: string;
  /** Lamport time of the write. A write that knew of another one has a higher time. */
  readonly time: number;
  /** Undefined if deleted. */
  readonly value: Uint8Array | undefined;
  /** Time of the deletion in milliseconds of this node's clock. On the wire it is an age. */
  readonly deletedMs?: number | undefined;
}

/**
 * Whether an entry replaces another one of the same key: the later write wins; at equal times, the
 * greater owner name; then, for example after the owner restarted, the greater value. So all nodes
 * decide alike, in any order of arrival.
 */
export function isNewer(entry: TableEntry, than: TableEntry): boolean {
  if (entry.time !== than.time) return entry.time > than.time;
  if (entry.owner !== than.owner) return entry.owner > than.owner;
  return compareValues(entry.value, than.value) > 0;
}

// Orders two values. A deletion is greater than any value.
function compareValues(a: Uint8Array | undefined, b: Uint8Array | undefined): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  const shared = Math.min(a.length, b.length);
  for (let at = 0; at < shared; at += 1) {
    const difference = (a[at] ?? 0) - (b[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** Returns a map key for topic and key. */
export function entryKeyOf({ topic, key }: Pick<TableEntry, "topic" | "key">): string {
  return `${topic.length} ${topic}${key}`;
}
