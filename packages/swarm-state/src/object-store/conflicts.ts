import { SLOTS } from "./limits.ts";

/**
 * The read set and write set of a transaction. Each object, index key and whole kind is hashed to a
 * slot. A collision only causes an unnecessary retry.
 */
export interface ReadWriteSet {
  /** Log index of the state that the transaction read. */
  readonly base: number;
  /** See `Catalog.layout`. */
  readonly layout: number;
  readonly reads: readonly number[];
  /** Slots that count as read only after a write with another layout, such as searched kinds. */
  readonly searched: readonly number[];
  readonly writes: readonly number[];
}

/** {@link ConflictDetector} in a snapshot. */
export interface SavedConflicts {
  readonly changedAt: readonly (readonly [slot: number, index: number])[];
  readonly layout: number;
  readonly layoutSince: number;
}

/**
 * Decides whether a transaction commits (optimistic concurrency control). It runs no application
 * code, so all members decide alike.
 */
export class ConflictDetector {
  /** Log index of the last write, by slot. */
  readonly #changedAt: Map<number, number>;
  /** The same for the writes of leases. Local to this member, and not in snapshots. */
  readonly #changedByLeaseAt = new Map<number, number>();
  /** All writers since `#layoutSince` had this layout. */
  #layout: number;
  #layoutSince: number;

  constructor(saved?: SavedConflicts) {
    this.#changedAt = new Map(saved?.changedAt);
    this.#layout = saved?.layout ?? 0;
    this.#layoutSince = saved?.layoutSince ?? 0;
  }

  /** Whether all that the transaction has read is unchanged. */
  isCurrent({ base, layout, reads, searched }: ReadWriteSet): boolean {
    const isUnchanged = (slot: number): boolean => (this.#changedAt.get(slot) ?? 0) <= base;
    // A writer with different indexes does not list the index keys that this transaction read. In
    // that case, any write to a searched kind is a conflict.
    const areKeysNamed = layout === this.#layout && this.#layoutSince <= base;
    const isSearchValid = (slot: number): boolean =>
      isUnchanged(SLOTS + slot) && (areKeysNamed || isUnchanged(slot));
    return reads.every(isUnchanged) && searched.every(isSearchValid);
  }

  /** Whether a lease has changed what the transaction has read. Members may answer differently. */
  conflictsWithLease({ base, reads, searched }: ReadWriteSet): boolean {
    const isChanged = (slot: number): boolean => (this.#changedByLeaseAt.get(slot) ?? 0) > base;
    return reads.some(isChanged) || searched.some((slot) => isChanged(SLOTS + slot));
  }

  /** Records the writes of a lease that begins, wins or ends. */
  noteLease(index: number, slots: readonly number[]): void {
    for (const slot of slots) {
      this.#changedAt.set(slot, index);
      this.#changedByLeaseAt.set(slot, index);
    }
  }

  /** Records a committed transaction. */
  note(index: number, { layout, writes }: ReadWriteSet): void {
    for (const slot of writes) this.#changedAt.set(slot, index);
    if (layout === this.#layout) return;
    this.#layout = layout;
    this.#layoutSince = index;
  }

  save(): SavedConflicts {
    return {
      changedAt: [...this.#changedAt],
      layout: this.#layout,
      layoutSince: this.#layoutSince,
    };
  }
}

export function slotOfKind(kind: string): number {
  return hashOf(kind) % SLOTS;
}

export function slotOfObject(kind: string, id: string): number {
  return hashOf(`${kind}/${id}`) % SLOTS;
}

export function slotOfEntry(kind: string, indexEntry: string): number {
  return hashOf(`${kind}:${indexEntry}`) % SLOTS;
}

/**
 * Stands for all index keys of a kind. Leases write it, because members with different indexes
 * would name different keys. A transaction reads it by listing the kind in `searched`.
 */
export function slotOfUnknownKeys(kind: string): number {
  return SLOTS + slotOfKind(kind);
}

/**
 * FNV-1a of the UTF-16 code units, with the high half folded into the low one. Part of the format
 * of entries.
 */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash ^ (hash >>> 16)) >>> 0;
}
