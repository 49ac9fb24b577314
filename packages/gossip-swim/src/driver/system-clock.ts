import type { ClockPort } from "./ports.ts";

/** 24 days. `setTimeout` turns longer delays into 1 ms. */
const delayMsMax = 2 ** 31 - 1;

/**
 * The monotonic clock of this process; changes of the wall clock do not affect it. A timer is never
 * early, a few milliseconds late in an idle process, and fires after 24 days at the latest.
 */
export function createSystemClock(): ClockPort {
  return {
    now: () => performance.now(),
    setTimer: (delayMs, run) => {
      // `setTimeout` truncates both the delay and the current time to whole milliseconds.
      const timer = setTimeout(run, Math.min(Math.ceil(delayMs) + 1, delayMsMax));
      return () => clearTimeout(timer);
    },
  };
}
