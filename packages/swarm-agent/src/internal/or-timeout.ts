import type { AgentClock } from "../clock.ts";

/** Resolves like `work`, or with `"timeout"` after `timeoutMs`. The work then continues. */
export function orTimeout<T>(
  clock: AgentClock,
  timeoutMs: number,
  work: Promise<T>,
): Promise<T | "timeout"> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, () => resolve("timeout"));
    void work.then(resolve, reject).finally(() => timer.cancel());
  });
}
