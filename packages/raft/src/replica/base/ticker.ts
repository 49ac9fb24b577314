import type { ConfState } from "@waggle/raft-core";
import { IDLE_AFTER_MS, IDLE_TICK_MS } from "../../limits.ts";
import type { ResolvedOptions } from "../../options.ts";
import type { Leadership } from "./leadership.ts";
import { membersOf } from "./members.ts";

/** Dependencies of a {@link Ticker}. */
export interface TickerDependencies {
  readonly options: Pick<ResolvedOptions, "clock" | "tickMs">;
  readonly confState: ConfState;
  readonly leadership: Pick<Leadership, "isEstablished">;
  readonly proposals: { readonly count: number };
  readonly submissions: { readonly count: number };
  readonly applier: { readonly isIdle: boolean };
}

/**
 * Ticks every `tickMs`. The only member of a group ticks rarely while it has no work, because it
 * sends no heartbeats and cannot lose its leadership.
 */
export class Ticker {
  readonly #deps: TickerDependencies;
  readonly #writer: { readonly pendingRequests: number };
  readonly #tick: () => void;
  #cancel: (() => void) | undefined;
  /** The sum of the ticks since the last work. */
  #idleMs = 0;

  constructor(deps: TickerDependencies, writer: { pendingRequests: number }, tick: () => void) {
    this.#deps = deps;
    this.#writer = writer;
    this.#tick = tick;
  }

  start(): void {
    const { clock, tickMs } = this.#deps.options;
    const delayMs = this.#idleMs < IDLE_AFTER_MS ? tickMs : Math.max(tickMs, IDLE_TICK_MS);
    this.#cancel = clock.setTimer(delayMs, () => {
      this.#idleMs = this.#isIdle() ? this.#idleMs + delayMs : 0;
      this.start();
      this.#tick();
    });
  }

  /** Returns to the usual interval. Call it for all work that a tick may have to continue. */
  wake(): void {
    const wasSlow = this.#idleMs >= IDLE_AFTER_MS;
    this.#idleMs = 0;
    if (!wasSlow || this.#cancel === undefined) return;
    this.#cancel();
    this.start();
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #isIdle(): boolean {
    const { confState, leadership, proposals, submissions, applier } = this.#deps;
    if (!leadership.isEstablished || !applier.isIdle) return false;
    const pending = proposals.count + submissions.count + this.#writer.pendingRequests;
    return pending === 0 && membersOf(confState).size === 1;
  }
}
