import type { Clock } from "../../src/index.ts";

/** A clock that stands until it is moved; timers fire in order of their time. */
export interface ManualClock extends Clock {
  /** Moves on and lets everything settle after each timer. */
  advance(ms: number): Promise<void>;
  readonly timers: number;
}

interface Timer {
  readonly atMs: number;
  readonly call: () => void;
}

export function createManualClock(startMs = 1_000_000): ManualClock {
  let nowMs = startMs;
  const timers = new Set<Timer>();
  return {
    now: () => nowMs,
    get timers() {
      return timers.size;
    },
    setTimer: (delayMs, call) => {
      const timer = { atMs: nowMs + delayMs, call };
      timers.add(timer);
      return () => timers.delete(timer);
    },
    advance: async (ms) => {
      const untilMs = nowMs + ms;
      for (;;) {
        await settle();
        const next = earliestOf(timers);
        if (next === undefined || next.atMs > untilMs) break;
        timers.delete(next);
        nowMs = Math.max(nowMs, next.atMs);
        next.call();
      }
      nowMs = untilMs;
      await settle();
    },
  };
}

/** Of timers with the same time, it returns the one that was set first. */
function earliestOf(timers: Iterable<Timer>): Timer | undefined {
  let earliest: Timer | undefined;
  for (const timer of timers) {
    if (earliest === undefined || timer.atMs < earliest.atMs) earliest = timer;
  }
  return earliest;
}

/** Lets all promises that are ready run to their end. */
export async function settle(): Promise<void> {
  for (let round = 0; round < 5; round += 1) {
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
}
