import { TimeSlicer } from "@waggle/swarm-state/internal";
import { TIME_SLICE_MS } from "./limits.ts";

/** A source of time: the system clock in production, a simulated one in tests. */
export interface Clock {
  /** Unix milliseconds. May jump when the system clock is set. */
  now(): number;
  /**
   * Milliseconds since an arbitrary origin. Never jumps, and measures all durations. Default:
   * `now`.
   */
  monotonic?(): number;
  /** Calls `call` once after the delay. Returns a cancel function. */
  setTimer(delayMs: number, call: () => void): () => void;
  /**
   * Calls `call` once, after the process has handled the input that has arrived, as `setImmediate`
   * does. Long computations use it to yield. Default: a timer without a delay, which may run before
   * that input.
   */
  soon?(call: () => void): void;
}

/** Yields to the event loop, so that other work can run. */
export function yieldToEventLoop(clock: Clock): Promise<void> {
  return new Promise((resolve) => {
    if (clock.soon === undefined) clock.setTimer(0, resolve);
    else clock.soon(resolve);
  });
}

/** Splits long work into time slices of {@link TIME_SLICE_MS}. */
export function createTimeSlicer(clock: Clock, piecesMax?: number): TimeSlicer {
  return new TimeSlicer(
    { now: () => clock.now(), nextTurn: (call) => clock.setTimer(0, call) },
    TIME_SLICE_MS,
    piecesMax,
  );
}
