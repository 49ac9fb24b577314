import { uptime } from "node:os";
import type { Clock } from "../base/clock.ts";

/**
 * A suspension makes the wall clock jump. The uptime costs three system calls, so it is read only
 * after a jump of this size.
 */
const JUMP_MS = 1_000;

/**
 * Returns milliseconds that only grow, and include the time while the machine was suspended.
 * `performance.now()` stands still then.
 */
export function createMonotonicClock(
  awakeMs: () => number = () => performance.now(),
  uptimeMs: () => number = () => uptime() * 1_000,
  wallMs: () => number = () => Date.now(),
): () => number {
  const offsetMs = uptimeMs() - awakeMs();
  let checkedLeadMs = wallMs() - awakeMs();
  let suspendedMs = 0;
  return () => {
    const nowMs = awakeMs();
    const leadMs = wallMs() - nowMs;
    if (Math.abs(leadMs - checkedLeadMs) >= JUMP_MS) {
      checkedLeadMs = leadMs;
      const apartMs = uptimeMs() - nowMs - offsetMs;
      // Some systems give the uptime in whole seconds.
      if (apartMs - suspendedMs > 2_000) suspendedMs = apartMs;
    }
    return nowMs + suspendedMs;
  };
}

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: createMonotonicClock(),
  awake: () => performance.now(),
  setTimer: (delayMs, call, options) => {
    const timer = setTimeout(call, delayMs);
    if (options?.ref === false) timer.unref();
    return () => clearTimeout(timer);
  },
  soon: (call) => void setImmediate(call),
};
