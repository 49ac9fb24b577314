import { spawn } from "node:child_process";
import { onAbort } from "@waggle/swarm-state/internal";
import { textOf } from "../../errors.ts";
import { tryKill } from "../../internal/system.ts";
import { HEALTH_OUTPUT_CHARS_MAX } from "../../limits.ts";
import type { ProbeResult } from "./health-monitor.ts";

/** A command that checks a task, with the environment of the task. */
export interface ProbeCommand {
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly cwd: string;
}

/** The command of a check in Docker's format: `CMD` with a program and arguments, or `CMD-SHELL` with a line. */
export function probeArguments([kind, ...rest]: readonly string[]): readonly string[] {
  return kind === "CMD-SHELL" ? ["/bin/sh", "-c", ...rest] : rest;
}

/** Runs the command. Kills it, with all that it started, when `signal` is aborted. Exit code 0 means healthy. */
export function runProbe(command: ProbeCommand, signal: AbortSignal): Promise<ProbeResult> {
  const [program = "", ...args] = command.argv;
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: command.cwd,
      env: command.environment,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    child.on("error", (error) => resolve({ isHealthy: false, output: textOf(error) }));
    // The error follows. Without free file descriptors, the child has no streams.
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
