// Only this file uses the platform, and it requires only what every JavaScript runtime has.
import type { StoreClock } from "./options.ts";

declare const Date: { now(): number };
declare const performance: { now(): number };
declare const crypto: { getRandomValues(words: Uint32Array): Uint32Array };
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

/** Returns 96 random bits as 24 hexadecimal digits. */
export function randomId(): string {
  const words = crypto.getRandomValues(new Uint32Array(3));
  return Array.from(words, (word) => word.toString(16).padStart(8, "0")).join("");
}

export function printError(error: unknown): void {
  console.error(error);
}
