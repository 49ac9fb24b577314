import type { Task } from "@waggle/swarm-state";
import { Backoff, followsCompose, sleep } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";
import type { Controller } from "../executor.ts";
import { SLOW_START_MS_MAX } from "../limits.ts";

/** First and longest pause between two looks at a task's sockets. It doubles each time. */
const LOOK_MS_MIN = 250;
const LOOK_MS_MAX = 8_000;

interface RunningTask {
  readonly controller: Pick<Controller, "listens">;
  readonly clock: AgentClock;
  readonly onListens: (listens: boolean) => void;
}

/** Whether the task's update order may depend on `TaskStatus.listens`, which may yet change. */
export function mayBeWorker({ service, jobIteration, isOneOfMany, status }: Task): boolean {
  const isSingle = jobIteration === undefined && isOneOfMany !== true;
  return isSingle && followsCompose(service) && status.listens !== true;
}

/**
 * Reports whether a running task listens, until it does or the slowest start would be over. It
 * reports nothing if the executor cannot tell. Never rejects.
 */
export async function untilListening(
  { controller, clock, onListens }: RunningTask,
  signal: AbortSignal,
): Promise<void> {
  const backoff = new Backoff(LOOK_MS_MIN, LOOK_MS_MAX);
  const endMs = monotonicMs(clock) + SLOW_START_MS_MAX;
  while (controller.listens !== undefined && !signal.aborted && monotonicMs(clock) < endMs) {
    const listens = await controller.listens().catch(() => undefined);
    if (listens !== undefined) onListens(listens);
    if (listens === true) return;
    await sleep(clock, backoff.next(), signal);
  }
}
