/** Time and timers. All times are milliseconds. */
export interface Clock {
  /** Unix time, for times that are stored or shown. It jumps when somebody sets the clock. */
  readonly now: () => number;
  /** Monotonic time, which also advances while the machine is suspended. */
  readonly monotonic: () => number;
  /** Monotonic time excluding suspension. Timers use this clock. */
  readonly awake: () => number;
  /** Calls `call` once after the delay. The returned function cancels it. */
  readonly setTimer: (delayMs: number, call: () => void, options?: TimerOptions) => () => void;
  /** Calls `call` once, after pending I/O has been handled. */
  readonly soon: (call: () => void) => void;
}

export interface TimerOptions {
  /** Whether the timer keeps the process alive. Default: yes. */
  readonly ref?: boolean;
}

/** Wraps a clock so that its timers do not keep the process alive. */
export function withUnrefTimers(clock: Pick<Clock, "setTimer">): Pick<Clock, "setTimer"> {
  return { setTimer: (delayMs, call) => clock.setTimer(delayMs, call, { ref: false }) };
}

/** The clock of a `WorkQueue`. Its times are those of `clock.awake`, which does not jump. */
export function queueClock(clock: Clock): Pick<Clock, "now" | "setTimer"> {
  return { ...withUnrefTimers(clock), now: clock.awake };
}

/** Yields to the event loop. */
export function yieldToEventLoop(clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.soon(resolve));
}

/** Like `AbortSignal.timeout`, but on the given clock. */
export function timeoutSignal(clock: Clock, delayMs: number): AbortSignal {
  const controller = new AbortController();
  const abort = (): void =>
    controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  clock.setTimer(delayMs, abort, { ref: false });
  return controller.signal;
}
