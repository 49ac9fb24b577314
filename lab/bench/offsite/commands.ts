import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { text } from "node:stream/consumers";
import type { Host } from "@waggle/test-hosts";
import { readProc } from "../../support/processes.ts";

const COMMAND_TIMEOUT_MS = 3_600_000;
const SAMPLE_MS = 50;

export interface CommandCost {
  readonly elapsedMs: number;
  /** The peak of its resident memory. */
  readonly peakMb: number;
}

/**
 * The start of a command that is confined to one core. The cores after the first are shared if the
 * machine has too few.
 */
export function onCore(index: number): string[] {
  const others = availableParallelism() - 1;
  const core = index === 0 || others === 0 ? 0 : 1 + ((index - 1) % others);
  return ["taskset", "--cpu-list", String(core)];
}

/** Runs a command to its end. @throws with its messages if it fails. */
export async function measureCommand(host: Host, argv: readonly string[]): Promise<CommandCost> {
  const [file, ...args] = host.command(argv);
  const startMs = performance.now();
  const child = spawn(file, args, {
    stdio: ["ignore", "ignore", "pipe"],
    timeout: COMMAND_TIMEOUT_MS,
    killSignal: "SIGKILL",
  });
  let peakMb = 0;
  const sampler = setInterval(() => {
    const kibibytes = /VmHWM:\s+(\d+)/.exec(readProc(child.pid!, "status"))?.[1];
    if (kibibytes !== undefined) peakMb = Math.round(Number(kibibytes) / 1024);
  }, SAMPLE_MS);
  const [messages] = await Promise.all([text(child.stderr), once(child, "exit")]).finally(() =>
    clearInterval(sampler),
  );
  if (child.exitCode !== 0) throw new Error(`${argv.join(" ")} has failed: ${messages}`);
  return { elapsedMs: performance.now() - startMs, peakMb };
}
