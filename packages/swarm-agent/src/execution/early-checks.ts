import { sleep } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";

/**
 * Shortest and longest pause between the additional health checks of a starting task of a Compose
 * service. It is a tenth of the time since the start.
 */
const EARLY_CHECK_PAUSE_MS_MIN = 250;
const EARLY_CHECK_PAUSE_MS_MAX = 30_000;

/**
 * Runs a health check often, beside its regular runs, so that a starting task does not wait a whole
 * interval. Failures and errors are ignored. Resolves with true when `passes` succeeds, and with
 * false when `signal` is aborted.
 */
export async function checkEarly(
  passes: () => Promise<boolean>,
  clock: AgentClock,
  signal: AbortSignal,
): Promise<boolean> {
  const startMs = monotonicMs(clock);
  const isOver = (): boolean => signal.aborted;
  while (!isOver()) {
    // A slow start gets fewer checks. The pause adds at most a tenth to its time.
    const pauseMs = Math.max(EARLY_CHECK_PAUSE_MS_MIN, (monotonicMs(clock) - startMs) / 10);
    await sleep(clock, Math.min(pauseMs, EARLY_CHECK_PAUSE_MS_MAX), signal);
    if (!isOver() && (await passes().catch(() => false))) return !isOver();
  }
  return false;
}
