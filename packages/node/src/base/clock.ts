import { uptime } from "node:os";

/** Time and timers, replaceable in tests. */
export interface Clock {
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Calls `call` once after the delay. The returned function cancels it. */
  readonly setTimer: (delayMs: number, call: () => void) => () => void;
}

/** The system clock. Its timers do not keep the process alive. */
export const systemClock: Clock = {
  now: () => performance.now(),
  setTimer: (delayMs, call) => {
    const timer = setTimeout(call, delayMs);
    return () => clearTimeout(timer);
  },
};

/** How often {@link createMonotonicClock} checks whether the machine was suspended. */
const SUSPENSION_CHECK_MS = 1_000;

/**
 * Returns milliseconds that only grow, and include the time while the machine was suspended. `performance.now()` stands
 * still then.
 */
export function createMonotonicClock(
  awakeMs: () => number = () => performance.now(),
  uptimeMs: () => number = () => uptime() * 1_000,
): () => number {
  const offsetMs = uptimeMs() - awakeMs();
  let checkedAtMs = awakeMs();
  let suspendedMs = 0;
  return () => {
    const nowMs = awakeMs();
    if (nowMs - checkedAtMs >= SUSPENSION_CHECK_MS) {
      checkedAtMs = nowMs;
      const apartMs = uptimeMs() - nowMs - offsetMs;
      // Some systems give the uptime in whole seconds.
      if (apartMs - suspendedMs > 2_000) suspendedMs = apartMs;
    }
    return nowMs + suspendedMs;
  };
}

/** Unix milliseconds, for times that are stored or shown. `monotonic` measures durations. */
export const wallClock: Clock & {
  readonly monotonic: () => number;
  readonly soon: (call: () => void) => void;
} = {
  ...systemClock,
  now: () => Date.now(),
  monotonic: createMonotonicClock(),
  soon: (call) => void setImmediate(call),
};
