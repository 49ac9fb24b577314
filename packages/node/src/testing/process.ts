import type { Clock } from "../base/clock.ts";
import type { VirtualTime } from "./time.ts";

/**
 * One run of a node. After its end, none of its timers fires, and no call to its machine has an
 * effect or returns.
 */
export class SimulatedProcess {
  readonly clock: Clock;
  /** Its timers are late by this time, unless they have no delay. Default: 0. */
  lagMs?: number;
  readonly #time: VirtualTime;
  readonly #ended = new AbortController();
  #frozenUntilMs = 0;

  constructor(time: VirtualTime, clocks: Pick<Clock, "now" | "monotonic">) {
    this.#time = time;
    this.clock = {
      ...clocks,
      awake: () => time.nowMs,
      setTimer: (delayMs, call) => this.#setTimer(delayMs, call),
      soon: (call) => void this.#setTimer(0, call),
    };
  }

  get isOver(): boolean {
    return this.#ended.signal.aborted;
  }

  /** Calls `call` when the process ends. */
  onEnd(call: () => void): void {
    this.#ended.signal.addEventListener("abort", call, { once: true });
  }

  end(): void {
    this.#ended.abort();
  }

  /** Holds back its timers. */
  freeze(durationMs: number): void {
    this.#frozenUntilMs = this.#time.nowMs + durationMs;
  }

  /** Calls the machine, if the process still runs. */
  call<T>(work: () => T | Promise<T>): Promise<T> {
    return new Promise((resolve) => {
      if (!this.isOver) resolve(work());
    });
  }

  #setTimer(delayMs: number, call: () => void): () => void {
    const fire = (): void => {
      const frozenMs = this.#frozenUntilMs - this.#time.nowMs;
      if (this.isOver) return;
      if (frozenMs > 0) cancel = this.#time.setTimer(frozenMs, fire);
      else call();
    };
    let cancel = this.#time.setTimer(delayMs > 0 ? delayMs + (this.lagMs ?? 0) : delayMs, fire);
    return () => cancel();
  }
}
