// How the health checks of Compose services differ from those of Docker Swarm, for containers and
// processes alike.
import type { HealthCheck, Task } from "@waggle/swarm-state";
import { followsCompose, runPeriodically, withDeadline } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import type { StepOptions } from "../executor.ts";
import { HEALTH_OUTPUT_CHARS_MAX, SLOW_START_MS_MAX } from "../limits.ts";

/** Interval at which a task reports that it still waits for its health check. */
export const HEALTH_PROGRESS_INTERVAL_MS = 8_000;

const NO_CHECK: HealthCheck = {
  test: ["NONE"],
  intervalMs: 0,
  timeoutMs: 0,
  startPeriodMs: 0,
  startIntervalMs: 0,
  retries: 0,
};

/**
 * The task's effective health check. A job of a Compose project has no check: it often shares the
 * image of a server, whose check it could never pass.
 */
export function checkOf({ service, spec, jobIteration }: Task): HealthCheck | undefined {
  const isComposeJob = jobIteration !== undefined && followsCompose(service);
  return isComposeJob ? NO_CHECK : spec.container.healthCheck;
}

interface ReportContext {
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
}

/** A task that is unhealthy, and has never been healthy. */
interface UnhealthyStart<T> extends ReportContext {
  readonly task: Task;
  /** The output of its last health check. */
  readonly output: string;
  /** Resolves when it is healthy, or has ended. */
  readonly untilChanged: (signal: AbortSignal) => Promise<T>;
}

/**
 * Lets a task of a Compose service continue its start, which may be a long migration. Resolves to
 * `undefined` if the task is to be stopped: at the deadline, and immediately for other services.
 */
export function tolerateUnhealthyStart<T>(
  { task, clock, logger, output, untilChanged }: UnhealthyStart<T>,
  { signal: step, onProgress }: StepOptions,
): Promise<T | undefined> {
  if (!followsCompose(task.service)) return Promise.resolve(undefined);
  // The message stays the same, so the managers know since when the task is unhealthy.
  const message = ["unhealthy so far", output.trim().slice(0, HEALTH_OUTPUT_CHARS_MAX)]
    .filter((part) => part !== "")
    .join(": ");
  const report = (): void => onProgress?.(message, "unhealthy-start");
  const wait = async (signal: AbortSignal): Promise<T | undefined> => {
    try {
      return await whileReporting({ clock, logger }, report, untilChanged(signal));
    } catch (error) {
      if (signal.aborted && !step.aborted) return undefined;
      throw error;
    }
  };
  report();
  return withDeadline(clock, SLOW_START_MS_MAX, wait, step);
}

/**
 * Calls `report` repeatedly until `wait` has settled, so that the step does not count as hanging.
 */
export function whileReporting<T>(
  context: ReportContext,
  report: () => void,
  wait: Promise<T>,
): Promise<T> {
  const reports = runPeriodically(context, "report progress", HEALTH_PROGRESS_INTERVAL_MS, report);
  return wait.finally(reports.stop);
}
