import type { LogIndex } from "../ids.ts";
import { assert } from "../internal/assert.ts";
import type { InflightLimits } from "../raft.ts";
import type { Inflights } from "./inflights.ts";

/**
 * - `probe`: the end of the peer's log is unknown; one append per heartbeat interval.
 * - `replicate`: appends are sent without waiting for acknowledgements.
 * - `snapshot`: the peer is receiving a snapshot; nothing else is sent.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

const index = (value: number): LogIndex => value as LogIndex;

/** A peer's replication progress, as seen by the leader. Invariant: match < next. */
export class Progress {
  #match: LogIndex = index(0);
  #next: LogIndex;
  #sentCommit: LogIndex = index(0);
  #state: ProgressState = "probe";
  #pendingSnapshot: LogIndex = index(0);
  #flowPaused = false;
  readonly inflights: Inflights;
  recentlyActive: boolean;

  constructor(start: {
    readonly match: LogIndex;
    readonly next: LogIndex;
    readonly recentlyActive: boolean;
    readonly inflights: Inflights;
  }) {
    assert(start.match < start.next, "match must stay below next");
    this.#match = start.match;
    this.#next = start.next;
    this.recentlyActive = start.recentlyActive;
    this.inflights = start.inflights;
  }

  get match(): LogIndex {
    return this.#match;
  }
  get next(): LogIndex {
    return this.#next;
  }
  get state(): ProgressState {
    return this.#state;
  }
  get pendingSnapshot(): LogIndex {
    return this.#pendingSnapshot;
  }
  get paused(): boolean {
    return this.#state === "snapshot" || this.#flowPaused;
  }

  /** Allows one more append to a peer that is being probed or whose window is full. */
  resume(): void {
    this.#flowPaused = false;
  }

  pause(): void {
    this.#flowPaused = true;
  }

  becomeProbe(): void {
    const next =
      this.#state === "snapshot"
        ? Math.max(this.#match + 1, this.#pendingSnapshot + 1)
        : this.#match + 1;
    this.#enter("probe", next);
    this.#capSentCommit();
  }

  becomeReplicate(): void {
    this.#enter("replicate", this.#match + 1);
  }

  becomeSnapshot(at: LogIndex): void {
    this.#enter("snapshot", Math.max(at, this.#match) + 1);
    this.#pendingSnapshot = at;
    this.#sentCommit = at;
  }

  /**
   * The snapshot did not arrive. Forget its index, so that probing starts after the last matching
   * entry.
   */
  snapshotFailed(): void {
    this.#pendingSnapshot = index(0);
  }

  /** Records a sent append. `next` moves in state `replicate`, but not in `probe`. */
  sent(entryCount: number, bytes: number): void {
    assert(this.#state !== "snapshot", "append sent to a peer that waits for a snapshot");
    if (this.#state === "probe") {
      if (entryCount > 0) this.#flowPaused = true;
      return;
    }
    if (entryCount > 0) {
      this.#next = index(this.#next + entryCount);
      this.inflights.add(index(this.#next - 1), bytes);
    }
    // Also after an empty append: while the window is full, each heartbeat response allows one
    // append.
    this.#flowPaused = this.inflights.full;
  }

  /** Records entries that were merged into the newest append before it was sent. */
  sentMore(entryCount: number, bytes: number): void {
    assert(this.#state === "replicate", "an append got longer that was not sent ahead");
    this.#next = index(this.#next + entryCount);
    this.inflights.extend(index(this.#next - 1), bytes);
    this.#flowPaused = this.inflights.full;
  }

  /**
   * Resizes the in-flight window. No new entries are sent while a smaller window is exceeded; a
   * larger one takes effect immediately.
   */
  setInflightLimits(limits: InflightLimits): void {
    this.inflights.setLimits(limits);
    if (this.#state === "replicate") this.#flowPaused = this.inflights.full;
  }

  sentCommit(commit: LogIndex): void {
    this.#sentCommit = commit;
  }

  /** True when an empty append would tell the peer a commit index that it can use. */
  canBumpCommit(commit: LogIndex): boolean {
    return commit > this.#sentCommit && this.#sentCommit < this.#next - 1;
  }

  /** Handles an acknowledgement. False when it contains nothing new. */
  acknowledge(match: LogIndex): boolean {
    if (match <= this.#match) return false;
    this.#match = match;
    this.#next = index(Math.max(this.#next, match + 1));
    this.#flowPaused = false;
    return true;
  }

  /**
   * Handles a refusal of the append after `rejected`; `hint` is the next position to try. False
   * when the refusal is outdated, or comes from a peer that lost acknowledged entries.
   */
  refuse(rejected: LogIndex, hint: LogIndex): boolean {
    // Entries up to `match` are never sent again. Accepting this refusal would send the same append
    // again, and the peer would refuse it again, forever.
    if (rejected <= this.#match) return false;
    if (this.#state === "replicate") {
      this.#next = index(this.#match + 1);
      this.#capSentCommit();
      return true;
    }
    if (rejected !== this.#next - 1) return false;
    this.#next = index(Math.max(Math.min(rejected, hint + 1), this.#match + 1));
    this.#capSentCommit();
    this.#flowPaused = false;
    return true;
  }

  #enter(state: ProgressState, next: number): void {
    this.#state = state;
    this.#flowPaused = false;
    this.#pendingSnapshot = index(0);
    this.inflights.clear();
    this.#next = index(next);
    assert(this.#match < this.#next, "match must stay below next");
  }

  #capSentCommit(): void {
    this.#sentCommit = index(Math.min(this.#sentCommit, this.#next - 1));
  }
}
