import { LEASE_POLL_MS } from "../limits.ts";
import type { LeaseContext } from "./context.ts";
import type { HeldLease } from "./held-lease.ts";
import type { KeepAlive } from "./keep-alive.ts";
import { OBSERVED_TTL_MS_MAX } from "./limits.ts";
import { countObjects, leaseRow, queueLength, specOf } from "./records.ts";

/**
 * How long a waiter with a signal keeps a process with a local log running. The timer of
 * `AbortSignal.timeout` does not, and other signals may never abort.
 */
const SIGNAL_WAIT_MS = 3_000;

/**
 * Keeps the process running while it may be waiting for a lease to expire. On a local log, the
 * other timers of leases do not, so that a test ends without releasing them.
 */
export class ExitGuard {
  readonly #context: LeaseContext;
  readonly #held: ReadonlyMap<number, HeldLease>;
  readonly #keepAlive: KeepAlive;
  #isScheduled = false;

  constructor(context: LeaseContext, held: ReadonlyMap<number, HeldLease>, keepAlive: KeepAlive) {
    this.#context = context;
    this.#held = held;
    this.#keepAlive = keepAlive;
  }

  /** Call it whenever a wait for an expiry may have begun. */
  update(): void {
    if (this.#isNeeded && this.#context.state.schedule.size > 0) this.#checkAfter(0);
  }

  /** Keeps the process running until a signal has had time to abort. Returns a cancel function. */
  awaitSignal(): (() => void) | undefined {
    if (!this.#isNeeded) return undefined;
    return this.#context.clock.setTimer(SIGNAL_WAIT_MS, () => undefined);
  }

  get #isNeeded(): boolean {
    return this.#context.member.backgroundClock !== this.#context.clock;
  }

  #checkAfter(delayMs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#context.clock.setTimer(delayMs, () => {
      this.#isScheduled = false;
      for (const id of this.#context.state.schedule.ids()) {
        if (!this.#isExpiryAwaited(id)) continue;
        this.#checkAfter(LEASE_POLL_MS);
        return;
      }
    });
  }

  #isExpiryAwaited(id: number): boolean {
    const { state, isWatched } = this.#context;
    const held = this.#held.get(id);
    if (held !== undefined && this.#keepAlive.has(held)) return false;
    const row = leaseRow(state, id);
    if (row !== undefined && queueLength(state, specOf(row)) > 1) return true;
    const isObserved = held?.hasListener === true || (isWatched() && countObjects(state, id) > 0);
    return isObserved && (state.schedule.ttlOf(id) ?? 0) <= OBSERVED_TTL_MS_MAX;
  }
}
