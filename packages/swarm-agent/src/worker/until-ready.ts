import type { Task, TaskReason } from "@waggle/swarm-state";
import { followsCompose, orAborted, sleep, withScope } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";
import { ExecutorError } from "../errors.ts";
import type { Controller, StepOptions, TaskExit } from "../executor.ts";
import {
  FAILING_START_MS_MAX,
  READY_WAIT_MS_MAX,
  SHOWN_FAILURES_MAX,
  SLOW_START_MS_MAX,
} from "../limits.ts";

/** Interval at which `whyNotReady` is polled while a task starts. */
export const READY_CHECK_MS = 100;
/**
 * The readiness poll interval after a `failure`. It is longer because each such probe sends the
 * task a request.
 */
const FAILED_READY_CHECK_MS = 1_000;

/** See `AgentOptions.whyNotReady`. */
export type NotReady = string | Failure;

interface Failure {
  readonly failure: string;
  readonly reason?: TaskReason;
}

interface StartedTask {
  readonly controller: Controller;
  readonly task: Task;
  readonly clock: AgentClock;
  readonly whyNotReady: () => Promise<NotReady | undefined>;
}

/** Waits until a started task is ready. Resolves to its exit if it ends first. */
export async function untilReady(
  started: StartedTask,
  options: StepOptions,
): Promise<TaskExit | undefined> {
  if ((await orAborted(started.whyNotReady(), options.signal)) === undefined) return undefined;
  let ended: Promise<TaskExit> | undefined;
  try {
    return await withScope(options.signal, ({ signal }) => {
      ended = started.controller.wait({ signal });
      return Promise.race([ended, poll(started, { ...options, signal })]);
    });
  } finally {
    // The next step calls `wait` again.
    await ended?.catch(() => undefined);
  }
}

async function poll(
  { task, clock, whyNotReady }: StartedTask,
  { signal, onProgress }: StepOptions,
): Promise<undefined> {
  const startMs = monotonicMs(clock);
  const isOfCompose = followsCompose(task.service);
  const { startPeriodMs = 0 } = task.spec.container.healthCheck ?? {};
  let limitMs = Math.max(startPeriodMs, isOfCompose ? SLOW_START_MS_MAX : READY_WAIT_MS_MAX);
  let pauseMs = READY_CHECK_MS;
  // An error page may differ each time, and each new message is a write of the managers.
  let firstFailure: string | undefined;
  const failures: Failure[] = [];
  for (;;) {
    await sleep(clock, pauseMs, signal);
    signal.throwIfAborted();
    const why = await orAborted(whyNotReady(), signal);
    if (why === undefined) return undefined;
    const elapsedMs = monotonicMs(clock) - startMs;
    const text = typeof why === "string" ? why : why.failure;
    if (elapsedMs >= limitMs) {
      throw new ExecutorError(
        "start-failed",
        `not ready within ${Math.round(limitMs / 1000)} s: ${text}`,
      );
    }
    if (typeof why !== "string") {
      pauseMs = FAILED_READY_CHECK_MS;
      firstFailure ??= text;
      // Each new message restarts the managers' deadline for the task. So only a few are shown,
      // each once.
      const isNew =
        failures.length < SHOWN_FAILURES_MAX && failures.every(({ failure }) => failure !== text);
      if (isNew && elapsedMs >= startPeriodMs) failures.push(why);
    }
    const shown = failures.at(-1);
    if (shown === undefined) onProgress?.(firstFailure ?? text);
    else {
      if (!isOfCompose) limitMs = Math.min(limitMs, elapsedMs + FAILING_START_MS_MAX);
      onProgress?.(shown.failure, shown.reason ?? "unhealthy-start");
    }
  }
}
