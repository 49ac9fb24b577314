import { onAbort } from "../../helpers/abort.ts";
import { LEASE_BATCH_MAX, LEASE_POLL_MS } from "../limits.ts";
import { isOutage, type LeaseContext, submitCommand } from "./context.ts";
import { countObjects } from "./records.ts";

/** Longest time between two ticks of the lease clock. A restart of all members loses this much. */
const TICK_INTERVAL_MS = 1_000;
/** How long other members wait for a due tick before they send it. */
const TICK_TAKEOVER_MS = 300;

/**
 * Advances the lease clock, which is part of the replicated state and so survives elections and
 * restarts. Each tick adds the time that one member has measured since the tick before, so the
 * clock never runs ahead of real time. A lease gets its deadline from the first tick after its
 * renewal, and expires with the first tick that reaches it.
 *
 * The sender of the last tick sends the next one. If it is late, the other members compete.
 */
export class Timekeeper {
  readonly #context: LeaseContext;
  /** The time that this member has measured, as of the last poll. */
  #measuredMs = 0;
  /** The last tick, and a value of `#measuredMs` that is no earlier than its time. */
  #last = { index: 0, measuredMs: 0, isOwn: false };
  #dueSinceMs: number | undefined;
  #isSending = false;
  #cancelPoll: (() => void) | undefined;

  constructor(context: LeaseContext) {
    this.#context = context;
    onAbort(context.member.stopped, () => this.update());
  }

  /** Starts or stops polling. A store without leases has no timer. */
  update(): void {
    const { state, member } = this.#context;
    if (!member.isRunning || state.schedule.size === 0) {
      this.#cancelPoll?.();
      this.#cancelPoll = undefined;
    } else if (this.#cancelPoll === undefined) this.#pollAfter(LEASE_POLL_MS);
  }

  #pollAfter(delayMs: number): void {
    const clock = this.#context.member.backgroundClock;
    this.#cancelPoll?.();
    this.#cancelPoll = clock.setTimer(delayMs, () => {
      this.#measuredMs = clock.monotonicNow?.() ?? this.#measuredMs + delayMs;
      this.#pollAfter(LEASE_POLL_MS);
      this.#poll();
    });
  }

  #poll(): void {
    const measuredMs = this.#measuredMs;
    const { tickIndex: index, timeMs, hasRenewals } = this.#context.state.schedule;
    if (index !== this.#last.index) {
      this.#last = { index, measuredMs, isOwn: false };
      this.#dueSinceMs = undefined;
    }
    if (this.#isSending) return;
    const elapsedMs = Math.max(0, Math.floor(measuredMs - this.#last.measuredMs));
    const due = this.#findDue(timeMs + elapsedMs);
    if (due.ids.length === 0 && !hasRenewals && elapsedMs < TICK_INTERVAL_MS) return;
    this.#dueSinceMs ??= measuredMs;
    const isLate = measuredMs - this.#dueSinceMs >= TICK_TAKEOVER_MS;
    if (this.#last.isOwn || isLate || timeMs === 0) void this.#send(elapsedMs, due);
  }

  /** Selects a bounded batch, so that no tick blocks the event loop. */
  #findDue(timeMs: number): DueLeases {
    const { state } = this.#context;
    const ids: number[] = [];
    let deletions = 0;
    for (const id of state.schedule.dueAt(timeMs)) {
      if (deletions >= LEASE_BATCH_MAX) return { ids, hasMore: true };
      ids.push(id);
      deletions += 1 + countObjects(state, id);
    }
    return { ids, hasMore: false };
  }

  async #send(elapsedMs: number, { ids, hasMore }: DueLeases): Promise<void> {
    const { state, member } = this.#context;
    const measuredMs = this.#measuredMs;
    const tick = { previous: this.#last.index, elapsedMs, base: state.index, ids };
    this.#isSending = true;
    try {
      const index = await submitCommand(this.#context, { type: "tick", ...tick }, member.call());
      if (index === undefined) return;
      this.#last = { index, measuredMs, isOwn: true };
      if (hasMore && this.#cancelPoll !== undefined) this.#pollAfter(0);
    } catch (error) {
      // The next poll tries again.
      if (!isOutage(error)) this.#context.report(error);
    } finally {
      this.#isSending = false;
    }
  }
}

interface DueLeases {
  readonly ids: readonly number[];
  readonly hasMore: boolean;
}
