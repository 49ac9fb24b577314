/** A source of time. Tests can use a simulated one. */
export interface AgentClock {
  /** Unix milliseconds. May jump when the system clock is set. */
  now(): number;
  /** Milliseconds since any moment. Never jumps, and measures all durations. Default: `now`. */
  monotonic?(): number;
  /** Calls `run` once after `delayMs`. Returns a function that cancels the timer. */
  setTimer(delayMs: number, run: () => void): () => void;
  /**
   * Like `setTimer`, for a periodic check. It may run some seconds early or late, so that checks
   * share a wake-up. Default: `setTimer`.
   */
  setCheckTimer?(delayMs: number, run: () => void): () => void;
}

/** The system clock. Its timers do not keep the process alive. */
export function createSystemClock(): AgentClock {
  return {
    now: () => Date.now(),
    monotonic: () => performance.now(),
    setTimer: (delayMs, run) => {
      const timer = setTimeout(run, delayMs);
      timer.unref();
      return () => clearTimeout(timer);
    },
  };
}

/** The time for durations, by {@link AgentClock.monotonic}. */
export function monotonicMs(clock: AgentClock): number {
  return clock.monotonic?.() ?? clock.now();
}
