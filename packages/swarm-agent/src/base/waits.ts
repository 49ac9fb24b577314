import { forwardAbort, onAbort, sleep } from "@waggle/swarm-state/internal";
import { type AgentClock, coalescedTimers } from "../clock.ts";

/**
 * Runs `work` after each pause of about `intervalMs`, until `signal` is aborted. Errors are
 * ignored: the next run tries again.
 */
export async function repeat(
  { clock, intervalMs, signal }: { clock: AgentClock; intervalMs: number; signal: AbortSignal },
  work: () => unknown,
): Promise<void> {
  for (;;) {
    await sleep(coalescedTimers(clock), intervalMs, signal);
    if (signal.aborted) return;
    try {
      await work();
    } catch {
      // See above.
    }
  }
}

/** Resolves when `signal` is aborted. Never rejects. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => void onAbort(signal, resolve));
}

/**
 * Runs `work` with a controller that is aborted together with `parent`, and when `work` has ended.
 */
export async function withScope<T>(
  parent: AbortSignal,
  work: (scope: AbortController) => Promise<T>,
): Promise<T> {
  const scope = new AbortController();
  const release = forwardAbort(parent, scope);
  try {
    return await work(scope);
  } finally {
    release();
    scope.abort();
  }
}

/** Returns a function that runs at most `count` operations concurrently, in call order. */
export function createConcurrencyLimiter(count: number): <T>(work: () => Promise<T>) => Promise<T> {
  const waiting: (() => void)[] = [];
  let free = count;
  return async (work) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
}
