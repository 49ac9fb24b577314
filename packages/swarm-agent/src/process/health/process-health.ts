import type { Task } from "@waggle/swarm-state";
import type { AgentClock } from "../../clock.ts";
import { type ExecutorError, textOf, unhealthy } from "../../errors.ts";
import type { Launch } from "../launch.ts";
import { hasHealthCheck, HealthMonitor } from "./health-monitor.ts";
import { probeArguments, runProbe } from "./run-probe.ts";

/** The health of one task. Without a health check, it is always healthy. */
export interface ProcessHealth {
  readonly status: HealthMonitor["status"];
  /** Starts to check the task, if that has not begun. `onChange` is called when the status changes. */
  start(onChange: () => void): void;
  /** Ends the checks. */
  stop(): void;
  /** The error of a task that was stopped because it was unhealthy. */
  error(): ExecutorError;
}

export interface ProcessHealthOptions {
  readonly task: Task;
  readonly clock: AgentClock;
  /** Resolves the task's environment, working directory and the command prefix that enters its groups and network. */
  readonly plan: (task: Task) => Promise<Pick<Launch, "environment" | "cwd" | "enter">>;
}

export function createProcessHealth(options: ProcessHealthOptions): ProcessHealth {
  const { task, clock, plan } = options;
  const { healthCheck: check } = task.spec.container;
  let monitor: HealthMonitor | undefined;
  const probe = async (signal: AbortSignal): ReturnType<typeof runProbe> => {
    try {
      const { environment, cwd, enter } = await plan(task);
      const argv = [...enter, ...probeArguments(check?.test ?? [])];
      return await runProbe({ argv, environment, cwd }, signal);
    } catch (error) {
      return { isHealthy: false, output: textOf(error) };
    }
  };
  return {
    get status() {
      return hasHealthCheck(check) ? (monitor?.status ?? "starting") : "healthy";
    },
    start: (onChange) => {
      if (hasHealthCheck(check)) monitor ??= new HealthMonitor({ check, probe, clock, onChange });
    },
    stop: () => monitor?.close(),
    error: () => unhealthy(monitor?.output ?? ""),
  };
}
