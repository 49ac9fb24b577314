import { onTestFinished, vi } from "vitest";
import type { Clock } from "../../../src/base/clock.ts";

/** A clock that `vi.advanceTimersByTime` moves, until the end of the test. */
export function fakeClock(): Pick<Clock, "setTimer"> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  return {
    setTimer: (delayMs, call) => {
      const timer = setTimeout(call, delayMs);
      return () => clearTimeout(timer);
    },
  };
}
