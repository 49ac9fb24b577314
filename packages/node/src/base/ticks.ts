import type { AgentClock } from "@waggle/swarm-agent";
import type { Clock } from "./clock.ts";
import { TICK_MS } from "./limits.ts";

/**
 * The tick interval of a large swarm, and the node count above which it applies. There, wake-ups
 * cost more in total, and each node matters less.
 */
const LARGE_SWARM_TICK_MS = 10_000;
export const LARGE_SWARM_NODES = 32;

/** Timers for periodic checks. They do not keep the process alive. */
export type Ticks = Pick<Clock, "setTimer">;

/**
 * Creates a timer that periodic checks share, to minimize wake-ups of an idle node. A delay that is
 * a multiple of `TICK_MS` fires on a tick, up to one tick early or late. Any other delay gets its
 * own timer.
 */
export function createTicks(clock: Pick<Clock, "setTimer">, swarmSize: () => number): Ticks {
  const waiting = new Set<{ leftMs: number; readonly call: () => void }>();
  let isTicking = false;
  const schedule = (): void => {
    const tickMs = swarmSize() > LARGE_SWARM_NODES ? LARGE_SWARM_TICK_MS : TICK_MS;
    isTicking = waiting.size > 0;
    if (isTicking) clock.setTimer(tickMs, () => tick(tickMs), { ref: false });
  };
  const tick = (passedMs: number): void => {
    schedule();
    for (const timer of [...waiting]) {
      timer.leftMs -= passedMs;
      if (timer.leftMs <= 0 && waiting.delete(timer)) timer.call();
    }
  };
  return {
    setTimer: (delayMs, call) => {
      if (delayMs % TICK_MS !== 0) return clock.setTimer(delayMs, call, { ref: false });
      const timer = { leftMs: delayMs, call };
      waiting.add(timer);
      if (!isTicking) schedule();
      return () => void waiting.delete(timer);
    },
  };
}

/** The clock of a node's agent and executors. */
export function agentClock(clock: Clock, ticks: Ticks): AgentClock {
  return {
    now: clock.now,
    monotonic: clock.awake,
    setTimer: (delayMs, run) => clock.setTimer(delayMs, run, { ref: false }),
    setCheckTimer: (delayMs, run) => ticks.setTimer(delayMs, run),
  };
}
