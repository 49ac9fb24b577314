// Only this file uses the platform, and it requires only what every JavaScript runtime has.
import type { StoreClock } from "./options.ts";

declare const Date: { now(): number };
declare const performance: { now(): number };
declare const console: { error(error: unknown): void };
declare function setTimeout(call: () => void, delayMs: number): { unref?(): void };
declare function clearTimeout(timer: unknown): void;

export const systemClock: StoreClock = {
  now: () => Date.now(),
  monotonicNow: () => performance.now(),
  setTimer(delayMs, call) {
    const timer = setTimeout(call, delayMs);
    return () => clearTimeout(timer);
  },
};

/** Like `systemClock`, but its timers do not keep the process running. */
export const backgroundClock: StoreClock = {
  ...systemClock,
  setTimer(delayMs, call) {
    const timer = setTimeout(call, delayMs);
    timer.unref?.();
    return () => clearTimeout(timer);
  },
};

export function printError(error: unknown): void {
  console.error(error);
}
