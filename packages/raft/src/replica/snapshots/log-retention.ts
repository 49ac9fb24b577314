import type { LogIndex, PeerStatus } from "@waggle/raft-core";
import { LOG_HOLD_BYTES_MAX } from "../../limits.ts";

/** Typical memory of an applied entry, without its data. */
const ENTRY_BYTES = 64;
/** Bytes of entries between two marks. */
const MARK_BYTES = 65_536;

/**
 * Decides how much of the log to keep for members that are alive and behind. Otherwise, under load,
 * a member that receives a snapshot would miss the entries that follow, and would need the next
 * snapshot, endlessly. A member that is more than {@link LOG_HOLD_BYTES_MAX} behind gets a
 * snapshot.
 */
export class LogRetention {
  /**
   * Total size of applied entries at each snapshot and every {@link MARK_BYTES}, in ascending
   * order. Used to estimate the size of a part of the log.
   */
  #marks: { readonly index: number; readonly bytes: number }[] = [];
  #bytes = 0;

  /** Records applied entries, which end at `index`. */
  applied(entries: number, dataBytes: number, index: number): void {
    this.#bytes += entries * ENTRY_BYTES + dataBytes;
    if (this.#bytes - (this.#marks.at(-1)?.bytes ?? 0) >= MARK_BYTES) this.mark(index);
  }

  /**
   * Returns an index after which the applied entries have at most this size; 0 if all together do.
   */
  startOfLast(bytesMax: number): number {
    if (this.#bytes <= bytesMax) return 0;
    return this.#marks.find(({ bytes }) => this.#bytes - bytes <= bytesMax)?.index ?? 0;
  }

  /** Records a snapshot at the last applied index. */
  mark(index: number): void {
    this.#marks.push({ index, bytes: this.#bytes });
  }

  /**
   * Returns the index up to which the log may be deleted. `wanted`: the index if no member were
   * behind.
   */
  deletableUpTo(
    wanted: number,
    log: { readonly firstIndex: LogIndex; readonly behind: readonly PeerStatus[] },
  ): number {
    const needs = log.behind
      .map(expectedMatch)
      // Members that need deleted entries get the newest snapshot anyway.
      .filter((index) => index < wanted && index + 1 >= log.firstIndex);
    const kept = needs.filter((index) => this.#bytesAfter(index) <= LOG_HOLD_BYTES_MAX);
    const through = Math.min(wanted, ...kept);
    const last = this.#marks.findLastIndex(({ index }) => index <= through);
    this.#marks.splice(0, Math.max(0, last));
    return through;
  }

  // Estimates the log size after an index. It counts from the last mark at or before the index, so
  // it overestimates slightly.
  #bytesAfter(index: number): number {
    const mark = this.#marks.findLast((other) => other.index <= index);
    return this.#bytes - (mark?.bytes ?? 0);
  }
}

/** Index that a peer has, or will have after the current snapshot transfer. */
function expectedMatch({ state, match, next, pendingSnapshot }: PeerStatus): number {
  switch (state) {
    case "replicate":
      return match;
    case "probe":
      return Math.max(match, next - 1);
    case "snapshot":
      return Math.max(match, pendingSnapshot);
  }
}
