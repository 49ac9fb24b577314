import { spawn } from "node:child_process";
import type { HealthCheck } from "@waggle/swarm-state";
import { onAbort } from "@waggle/swarm-state/internal";
import { textOf } from "../../errors.ts";
import { HEALTH_OUTPUT_CHARS_MAX } from "../../limits.ts";
import { tryKill } from "../../system/processes.ts";
import { splitForShell } from "../environment.ts";
import type { LaunchSpec } from "../launch.ts";
import type { Probe, ProbeResult } from "./health-monitor.ts";

/**
 * Returns a probe that runs the check's command in a task. `plan` resolves the task's environment
 * and command prefix.
 */
export function probeOf(check: HealthCheck, plan: () => Promise<LaunchSpec>): Probe {
  return async (signal) => {
    try {
      const planned = await plan();
      return await runProbe({ ...planned, argv: probeArguments(check.test) }, signal);
    } catch (error) {
      return { isHealthy: false, output: textOf(error) };
    }
  };
}

/**
 * The command of a check in Docker's format: `CMD` with a program and arguments, or `CMD-SHELL`
 * with a line.
 */
function probeArguments([kind, ...rest]: readonly string[]): readonly string[] {
  return kind === "CMD-SHELL" ? ["/bin/sh", "-c", ...rest] : rest;
}

/**
 * Runs the command. Kills it, with all that it started, when `signal` is aborted. Exit code 0 means
 * healthy.
 */
function runProbe(command: LaunchSpec, signal: AbortSignal): Promise<ProbeResult> {
  // The prefix has shells, which drop variables with unusual names.
  const { shell, prefix } = splitForShell(command.environment);
  const [program = "", ...args] = [...command.enter, ...prefix, ...command.argv];
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: command.cwd,
      env: shell,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    child.on("error", (error) => resolve({ isHealthy: false, output: textOf(error) }));
    // The spawn failed, and the `error` event follows. Without free file descriptors, the child has
    // no streams.
    const { pid } = child;
    if (pid === undefined) return;
    let output = "";
    const release = onAbort(signal, () => {
      tryKill(-pid);
      child.stdout.destroy();
      child.stderr.destroy();
    });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (data: Buffer) => {
        if (output.length < HEALTH_OUTPUT_CHARS_MAX) output += data.toString("utf8");
      });
    }
    // A process that the check left in the background would keep its output open.
    child.once("exit", () => tryKill(-pid));
    child.once("close", (code) => {
      release();
      resolve({ isHealthy: code === 0, output: output.trim().slice(0, HEALTH_OUTPUT_CHARS_MAX) });
    });
  });
}
