import { isCount } from "../../helpers/values.ts";
import { isPlain } from "../../helpers/schema/schema.ts";
import type { Tick } from "./commands.ts";

/** {@link LeaseSchedule} in a snapshot. */
export interface SavedSchedule {
  readonly timeMs: number;
  readonly tickIndex: number;
  /** Three numbers for each lease: its id, its time to live, and its deadline or 0. */
  readonly timers: readonly number[];
  /** Two numbers for each lease without a deadline: its id, and the index of its renewal. */
  readonly renewals: readonly number[];
}

interface LeaseTimer {
  readonly id: number;
  ttlMs: number;
  /** By the lease clock. It is `NO_DEADLINE` from a grant or a renewal until the next tick. */
  deadlineMs: number;
}

const NO_DEADLINE = 0;

/**
 * The lease clock and the deadlines. They are replicated state, but not objects, because renewals
 * must cost far less than writes.
 */
export class LeaseSchedule {
  timeMs: number;
  /** The log index of the last tick; 0 until the store has its first lease. */
  tickIndex: number;
  readonly #timers = new Map<number, LeaseTimer>();
  /** For each lease without a deadline, the log index of its grant or last renewal. */
  readonly #renewals = new Map<number, number>();
  /** No deadline is earlier. It saves most searches. */
  #earliestMs = 0;

  constructor(saved?: SavedSchedule) {
    const { timeMs = 0, tickIndex = 0, timers = [], renewals = [] } = saved ?? {};
    this.timeMs = timeMs;
    this.tickIndex = tickIndex;
    for (let at = 0; at < timers.length; at += 3) {
      const id = timers[at] ?? 0;
      this.#timers.set(id, { id, ttlMs: timers[at + 1] ?? 0, deadlineMs: timers[at + 2] ?? 0 });
    }
    for (let at = 0; at < renewals.length; at += 2) {
      this.#renewals.set(renewals[at] ?? 0, renewals[at + 1] ?? 0);
    }
  }

  /** Whether the log has ever had a lease command. */
  get isInUse(): boolean {
    return this.tickIndex > 0;
  }

  get size(): number {
    return this.#timers.size;
  }

  /** Whether some lease waits for a tick to set its deadline. */
  get hasRenewals(): boolean {
    return this.#renewals.size > 0;
  }

  ids(): Iterable<number> {
    return this.#timers.keys();
  }

  /** The time to live of a lease; undefined if it does not exist. */
  ttlOf(id: number): number | undefined {
    return this.#timers.get(id)?.ttlMs;
  }

  add(id: number, ttlMs: number): void {
    this.#timers.set(id, { id, ttlMs, deadlineMs: NO_DEADLINE });
    this.#renewals.set(id, id);
  }

  renew(id: number, index: number, leastTtlMs = 0): void {
    const timer = this.#timers.get(id);
    if (timer === undefined) return;
    timer.ttlMs = Math.max(timer.ttlMs, leastTtlMs);
    timer.deadlineMs = NO_DEADLINE;
    this.#renewals.set(id, index);
  }

  delete(id: number): void {
    this.#timers.delete(id);
    this.#renewals.delete(id);
  }

  /** Advances the clock and sets deadlines. Returns the tick's leases that have expired. */
  advance(index: number, { elapsedMs, base, ids }: Tick): number[] {
    this.timeMs += elapsedMs;
    this.tickIndex = index;
    for (const [id, renewalIndex] of this.#renewals) {
      const timer = this.#timers.get(id);
      // A renewal that the sender had not seen may be later than the time of the tick.
      if (timer === undefined || renewalIndex > base) continue;
      timer.deadlineMs = this.timeMs + timer.ttlMs;
      this.#earliestMs = Math.min(this.#earliestMs, timer.deadlineMs);
      this.#renewals.delete(id);
    }
    return ids.filter((id) => {
      const deadlineMs = this.#timers.get(id)?.deadlineMs ?? NO_DEADLINE;
      return deadlineMs !== NO_DEADLINE && deadlineMs <= this.timeMs;
    });
  }

  /** The leases whose deadline is `timeMs` or earlier, oldest first. */
  *dueAt(timeMs: number): Iterable<number> {
    if (timeMs < this.#earliestMs) return;
    let earliestMs = Infinity;
    for (const { id, deadlineMs } of this.#timers.values()) {
      if (deadlineMs === NO_DEADLINE) continue;
      earliestMs = Math.min(earliestMs, deadlineMs);
      if (deadlineMs <= timeMs) yield id;
    }
    this.#earliestMs = earliestMs;
  }

  save(): SavedSchedule | undefined {
    if (!this.isInUse) return undefined;
    const timers: number[] = [];
    const renewals: number[] = [];
    for (const { id, ttlMs, deadlineMs } of this.#timers.values()) {
      timers.push(id, ttlMs, deadlineMs);
    }
    for (const [id, index] of this.#renewals) renewals.push(id, index);
    return { timeMs: this.timeMs, tickIndex: this.tickIndex, timers, renewals };
  }
}

export function isSavedSchedule(saved: unknown): saved is SavedSchedule {
  if (!isPlain(saved)) return false;
  const { timeMs, tickIndex, timers, renewals } = saved;
  return [[timeMs, tickIndex], timers, renewals].every(
    (list) => Array.isArray(list) && list.every(isCount),
  );
}
