/** A source of time. Simulations use a virtual clock. */
export interface Clock {
  /** Milliseconds. Only differences are used. */
  now(): number;
  /** Calls `run` once after the delay. Returns a cancel function. */
  setTimer(delayMs: number, run: () => void): () => void;
}

/** `setTimeout` fires immediately for a longer delay. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export const systemClock: Clock = {
  now: () => performance.now(),
  setTimer: (delayMs, run) => {
    const timer = setTimeout(run, Math.min(delayMs, TIMER_MS_MAX));
    return () => clearTimeout(timer);
  },
};

/** Resolves after the delay, or when `signal` aborts. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      cancel();
      signal?.removeEventListener("abort", done);
      resolve();
    };
    const cancel = clock.setTimer(signal?.aborted === true ? 0 : delayMs, done);
    signal?.addEventListener("abort", done);
  });
}
