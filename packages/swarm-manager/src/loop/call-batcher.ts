import type { Clock } from "../clock.ts";
import { BATCHED_CALLS_MAX, CALL_BATCH_WAIT_MS, UNBATCHED_CALLS_PER_SECOND } from "../limits.ts";

/**
 * Returns a function that batches frequent callers. A Raft round costs the same messages and disk
 * syncs for a batch as for one caller. Infrequent callers do not wait.
 */
export function createCallBatcher(clock: Clock): () => Promise<void> | undefined {
  const waiting: (() => void)[] = [];
  let cancelTimer: (() => void) | undefined;
  let recentCalls = 0;
  let lastCallMs = clock.now();
  const release = (): void => {
    cancelTimer?.();
    cancelTimer = undefined;
    for (const resolve of waiting.splice(0)) resolve();
  };
  return () => {
    const nowMs = clock.now();
    // Each call counts less with its age. At a steady rate, the sum is the number of calls per
    // second.
    recentCalls = 1 + recentCalls * Math.exp(-Math.max(0, nowMs - lastCallMs) / 1_000);
    lastCallMs = nowMs;
    if (recentCalls <= UNBATCHED_CALLS_PER_SECOND) return undefined;
    return new Promise((resolve) => {
      cancelTimer ??= clock.setTimer(CALL_BATCH_WAIT_MS, release);
      if (waiting.push(resolve) >= BATCHED_CALLS_MAX) release();
    });
  };
}
