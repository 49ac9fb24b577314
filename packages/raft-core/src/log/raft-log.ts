import type { Entry, Snapshot, SnapshotMetadata } from "../entry.ts";
import type { LogIndex, Term } from "../ids.ts";
import { assert } from "../internal/assert.ts";
import type { RaftTracer } from "../trace.ts";
import { encodedBytes, entryBytes } from "./entry-size.ts";
import { Unstable } from "./unstable.ts";

const index = (value: number): LogIndex => value as LogIndex;

/** The position before the first entry in memory, with its term. */
export interface LogAnchor {
  readonly index: LogIndex;
  readonly term: Term;
}

/** Consecutive entries, with the bytes that they count against a limit. */
export interface EntryPage {
  readonly entries: readonly Entry[];
  readonly bytes: number;
}

/** No entries: for a peer that has the whole log, or whose window is full. */
export const EMPTY_PAGE: EntryPage = { entries: [], bytes: 0 };

/** How a log returns committed entries, and where it reports what it does. */
export interface LogSettings {
  /**
   * Limit for the bytes of entries that are returned for applying but not applied yet; default
   * none.
   */
  readonly applyingBytesMax?: number;
  /**
   * Default false: committed entries may be returned for applying before they are durable on this
   * node.
   */
  readonly durableOnly?: boolean;
  readonly trace?: RaftTracer | undefined;
}

/** The byte limit of one page, and how entries are measured against it. */
interface SizeLimit {
  readonly sizeOf: (entry: Entry) => number;
  readonly bytesMax: number;
}

/** The parts of a stored log; all durable. */
export interface LogStart extends LogSettings {
  readonly anchor: LogAnchor;
  readonly entries: readonly Entry[];
  readonly snapshot: SnapshotMetadata | undefined;
  readonly committed: LogIndex;
  readonly applied: LogIndex;
}

/**
 * The log in memory: the entries after the anchor, and which of them are durable, committed and
 * applied. Always: applied ≤ applying ≤ committed ≤ lastIndex, and anchor ≤ committed.
 */
export class RaftLog {
  #anchor: LogAnchor;
  /**
   * Entries after `#base`. Those up to the anchor are compacted; `compact` removes them once there
   * are enough of them.
   */
  #entries: Entry[];
  #base: LogIndex;
  #committed: LogIndex;
  #applied: LogIndex;
  /** The last entry that was returned for applying. */
  #applying: LogIndex;
  #applyingBytes = 0;
  #applyingPaused = false;
  readonly #applyingBytesMax: number;
  readonly #durableOnly: boolean;
  readonly #trace: RaftTracer | undefined;
  #snapshot: SnapshotMetadata | undefined;
  readonly unstable: Unstable;
  /** The last page read, until the log changes. Peers at the same position get the same page. */
  #cachedPage:
    | { readonly from: LogIndex; readonly bytesMax: number; readonly page: EntryPage }
    | undefined;

  constructor(start: LogStart) {
    this.#anchor = start.anchor;
    this.#entries = [...start.entries];
    this.#base = start.anchor.index;
    this.#snapshot = start.snapshot;
    this.#committed = start.committed;
    this.#applied = start.applied;
    this.#applying = start.applied;
    this.#applyingBytesMax = start.applyingBytesMax ?? Infinity;
    this.#durableOnly = start.durableOnly ?? false;
    this.#trace = start.trace;
    this.unstable = new Unstable(index(this.lastIndex + 1));
    assert(
      this.#applied <= this.#committed && this.#committed <= this.lastIndex,
      "applied, committed, last index out of order",
    );
  }

  get firstIndex(): LogIndex {
    return index(this.#anchor.index + 1);
  }
  get lastIndex(): LogIndex {
    return index(this.#base + this.#entries.length);
  }
  get lastTerm(): Term {
    return this.termAt(this.lastIndex) ?? this.#anchor.term;
  }
  get committed(): LogIndex {
    return this.#committed;
  }
  get applied(): LogIndex {
    return this.#applied;
  }
  /** The newest durable snapshot. It is sent to peers that need compacted entries. */
  get snapshot(): SnapshotMetadata | undefined {
    return this.#snapshot;
  }

  /**
   * The term at an index; undefined (not 0) when the index is compacted or after the last entry.
   */
  termAt(at: LogIndex): Term | undefined {
    if (at <= this.#anchor.index) return at === this.#anchor.index ? this.#anchor.term : undefined;
    return at > this.lastIndex ? undefined : this.#entries[at - this.#base - 1]?.term;
  }

  matches(at: LogIndex, term: Term): boolean {
    return this.termAt(at) === term;
  }

  /**
   * True when a log that ends at (`at`, `term`) is at least as up to date as this one (Raft paper,
   * 5.4.1).
   */
  isUpToDate(at: LogIndex, term: Term): boolean {
    return term > this.lastTerm || (term === this.lastTerm && at >= this.lastIndex);
  }

  /**
   * Entries from `from` on: up to `bytesMax`, but at least one. Undefined when `from` is compacted.
   */
  entriesFrom(from: LogIndex, bytesMax: number): EntryPage | undefined {
    if (from <= this.#anchor.index) return undefined;
    if (this.#cachedPage?.from !== from || this.#cachedPage.bytesMax !== bytesMax) {
      const page = this.#page(from, this.lastIndex, { sizeOf: entryBytes, bytesMax });
      this.#cachedPage = { from, bytesMax, page };
    }
    return this.#cachedPage.page;
  }

  #page(from: LogIndex, to: LogIndex, { sizeOf, bytesMax }: SizeLimit): EntryPage {
    if (from > to) return EMPTY_PAGE;
    const start = from - this.#base - 1;
    const stop = to - this.#base;
    let end = start;
    let bytes = 0;
    for (; end < stop; end += 1) {
      const entry = this.#entries[end];
      assert(entry !== undefined, "entry missing inside the log");
      const more = sizeOf(entry);
      if (bytes + more > bytesMax && end > start) break;
      bytes += more;
    }
    return { entries: this.#entries.slice(start, end), bytes };
  }

  /**
   * The next committed entries to apply, up to the byte limit; none while a snapshot is being
   * installed.
   */
  nextCommitted(): EntryPage {
    if (!this.hasNextCommitted) return EMPTY_PAGE;
    const bytesMax = this.#applyingBytesMax - this.#applyingBytes;
    const limit = { sizeOf: encodedBytes, bytesMax };
    return this.#page(index(this.#applying + 1), this.#appliable, limit);
  }

  get hasNextCommitted(): boolean {
    if (this.unstable.snapshot !== undefined || this.#applyingPaused) return false;
    return this.#applying < this.#appliable;
  }

  get #appliable(): LogIndex {
    if (!this.#durableOnly) return this.#committed;
    return index(Math.min(this.#committed, this.unstable.from - 1));
  }

  /** Records that entries up to and including `to` were returned for applying. */
  applyingTo(to: LogIndex, bytes: number): void {
    assert(to >= this.#applying && to <= this.#committed, "applying beyond the commit");
    this.#applying = to;
    this.#applyingBytes += bytes;
    // A page that was cut short means that the limit is reached, even if a smaller entry would
    // still fit.
    this.#applyingPaused = this.#applyingBytes >= this.#applyingBytesMax || to < this.#appliable;
  }

  /**
   * True when a committed membership change is not applied yet, or a snapshot, which may contain
   * one, is being installed.
   */
  hasUnappliedChange(): boolean {
    if (this.unstable.snapshot !== undefined) return true;
    const start = this.#applied - this.#base;
    const stop = this.#committed - this.#base;
    for (let at = start; at < stop; at += 1) if (this.#entries[at]?.kind !== "normal") return true;
    return false;
  }

  /** Entries that no Ready has returned for writing yet. */
  unwritten(): readonly Entry[] {
    return this.#entries.slice(this.unstable.unwrittenFrom - this.#base - 1);
  }

  /** Number of entries that are not known to be durable. */
  get unstableCount(): number {
    return Math.max(0, this.lastIndex + 1 - this.unstable.from);
  }

  get hasUnwritten(): boolean {
    return this.unstable.unwrittenFrom <= this.lastIndex;
  }

  /** Writes `entries` at their indexes and drops all existing entries from there on. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    assert(first.index > this.#committed, "append would replace a committed entry");
    assert(first.index <= this.lastIndex + 1, "append would leave a gap");
    this.#cachedPage = undefined;
    this.#traceOverwrite(first.index);
    if (first.index <= this.lastIndex) this.#entries.length = first.index - this.#base - 1;
    for (const entry of entries) this.#entries.push(entry);
    this.unstable.overwritten(first.index);
  }

  /**
   * Appends a leader's entries after (`previous`, `previousTerm`). Returns the last index that now
   * matches the leader's log; undefined when the log has no such position. Entries that are already
   * present stay, and so do entries after them.
   */
  appendMatching(
    previous: LogIndex,
    previousTerm: Term,
    entries: readonly Entry[],
  ): LogIndex | undefined {
    if (!this.matches(previous, previousTerm)) return undefined;
    let known = 0;
    for (const entry of entries) {
      if (!this.matches(entry.index, entry.term)) break;
      known += 1;
    }
    const conflicting = entries[known];
    if (conflicting !== undefined) {
      this.#traceConflict(conflicting);
      this.append(known === 0 ? entries : entries.slice(known));
    }
    return index(previous + entries.length);
  }

  /**
   * The last position up to `at` with a term of at most `term`: the first candidate for a match of
   * two logs. Its term is undefined if the position is compacted or after the last entry.
   */
  findConflict(at: LogIndex, term: Term): { index: LogIndex; term: Term | undefined } {
    for (let position = at; position > 0; position = index(position - 1)) {
      const here = this.termAt(position);
      if (here === undefined || here <= term) return { index: position, term: here };
    }
    return { index: index(0), term: this.termAt(index(0)) };
  }

  commitTo(to: LogIndex): void {
    if (to <= this.#committed) return;
    assert(to <= this.lastIndex, "commit beyond the end of the log");
    this.#committed = to;
  }

  /**
   * Records that entries up to and including `to` are applied. `bytes` is their size when they were
   * returned for applying.
   */
  appliedTo(to: LogIndex, bytes = 0): void {
    this.#applyingBytes = Math.max(0, this.#applyingBytes - bytes);
    this.#applyingPaused = this.#applyingBytes >= this.#applyingBytesMax;
    if (to <= this.#applied) return;
    assert(to <= this.#committed, "applied beyond the commit");
    this.#applied = to;
    this.#applying = index(Math.max(this.#applying, to));
  }

  /**
   * Records that the write that ended at (`at`, `term`) is durable. Ignored when other entries have
   * replaced those since.
   */
  durableTo(at: LogIndex, term: Term): void {
    const ignored = this.#whyNotDurable(at, term);
    if (ignored === undefined) this.unstable.durable(at);
    else {
      const ownTerm = this.termAt(at) ?? (0 as Term);
      this.#trace?.({ type: "write-ignored", reason: ignored, index: at, term, ownTerm });
    }
  }

  #whyNotDurable(at: LogIndex, term: Term): "missing" | "snapshot" | "other-term" | undefined {
    const { from, snapshot } = this.unstable;
    if (at < from) return snapshot?.metadata.index === at ? "snapshot" : "missing";
    if (at > this.lastIndex) return "missing";
    return this.matches(at, term) ? undefined : "other-term";
  }

  #traceConflict({ index: at, term: conflictingTerm }: Entry): void {
    if (at > this.lastIndex) return;
    const existingTerm = this.termAt(at) ?? (0 as Term);
    this.#trace?.({ type: "conflict-found", index: at, existingTerm, conflictingTerm });
  }

  #traceOverwrite(first: LogIndex): void {
    if (first > this.lastIndex) return;
    this.#trace?.({ type: "tail-replaced", index: first, all: first <= this.unstable.from });
  }

  /** Replaces the whole log by a received snapshot, which is not durable yet. */
  restore(snapshot: Snapshot): void {
    const { metadata } = snapshot;
    assert(metadata.index > this.#committed, "a snapshot may not go back");
    this.#trace?.({
      type: "restore-started",
      commit: this.#committed,
      applied: this.#applied,
      applying: this.#applying,
      unstableFrom: this.unstable.from,
      unwrittenFrom: this.unstable.unwrittenFrom,
      unstableCount: this.unstableCount,
      index: metadata.index,
      term: metadata.term,
    });
    this.#anchor = { index: metadata.index, term: metadata.term };
    this.#base = metadata.index;
    this.#entries = [];
    this.#cachedPage = undefined;
    this.#committed = metadata.index;
    this.unstable.restore(snapshot);
  }

  /** Records that a restored snapshot is durable and applied. */
  snapshotInstalled(metadata: SnapshotMetadata): void {
    this.unstable.snapshotDurable(metadata.index);
    this.#snapshot = metadata;
    this.appliedTo(metadata.index);
  }

  /** Records a newer snapshot and drops the entries up to and including `through`. */
  compact(metadata: SnapshotMetadata, through: LogIndex): void {
    assert(through <= metadata.index && metadata.index <= this.#applied, "compaction out of range");
    if (metadata.index > (this.#snapshot?.index ?? 0)) this.#snapshot = metadata;
    if (through <= this.#anchor.index) return;
    const term = this.termAt(through);
    assert(term !== undefined, "compaction beyond the end");
    this.#anchor = { index: through, term };
    // The snapshot covers these entries. They need not be written, reported as durable, or kept in
    // memory.
    this.unstable.durable(through);
    this.#cachedPage = undefined;
    // Copy the array only when at least half of it is compacted, so that a copy never moves more
    // entries than it frees.
    const dead = through - this.#base;
    if (dead * 2 < this.#entries.length) return;
    this.#entries = this.#entries.slice(dead);
    this.#base = through;
  }
}
