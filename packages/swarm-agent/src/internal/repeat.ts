import type { AgentClock } from "../clock.ts";
import { delay } from "./delay.ts";

/** Runs `work` after each pause of `intervalMs`, until `signal` is aborted. Errors are ignored: the next run tries again. */
export async function repeat(
  { clock, intervalMs, signal }: { clock: AgentClock; intervalMs: number; signal: AbortSignal },
  work: () => unknown,
): Promise<void> {
  for (;;) {
    await delay(clock, intervalMs, signal);
    if (signal.aborted) return;
    try {
      await work();
    } catch {
      // See above.
    }
  }
}
