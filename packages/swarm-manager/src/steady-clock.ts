import type { Clock } from "./clock.ts";

/**
 * Fraction by which a {@link SteadyClock} is faster or slower while it approaches the system clock.
 */
const CORRECTION_RATE = 0.05;

/**
 * The time of one manager in Unix milliseconds. It never goes back and never jumps, so planners can
 * compare it with times that they stored earlier. If the system clock is set, this clock approaches
 * it, at most 5 % faster or slower.
 */
export interface SteadyClock extends Clock {
  /**
   * Continues from `timeMs` if that is later than now. A new leader passes the latest time in the
   * state. So a delay that an earlier leader stored never takes longer than configured, even if
   * that leader's clock was ahead.
   */
  advanceTo(timeMs: number): void;
}

export function createSteadyClock(clock: Clock): SteadyClock {
  const monotonic = (): number => clock.monotonic?.() ?? clock.now();
  let readAtMs = monotonic();
  let timeMs = clock.now();
  const read = (): number => {
    const monotonicMs = monotonic();
    const elapsedMs = Math.max(0, monotonicMs - readAtMs);
    readAtMs = monotonicMs;
    const correctionMax = elapsedMs * CORRECTION_RATE;
    const behindMs = clock.now() - (timeMs + elapsedMs);
    timeMs += elapsedMs + Math.min(Math.max(behindMs, -correctionMax), correctionMax);
    return timeMs;
  };
  return {
    now: () => Math.floor(read()),
    setTimer: (delayMs, call) => clock.setTimer(delayMs, call),
    ...(clock.soon !== undefined && { soon: (call) => clock.soon?.(call) }),
    advanceTo: (laterMs) => {
      timeMs = Math.max(read(), laterMs);
    },
  };
}
