import { spawn } from "node:child_process";
import { createInterface, type Interface } from "node:readline";
import type { Writable } from "node:stream";
import type { Host } from "@waggle/test-hosts";

/** Starts a program, which ends with its host. `output` has the lines that it prints. */
export function startOn(
  host: Host,
  argv: readonly string[],
): { pid: number; kill: () => void; input: Writable; output: Interface } {
  const [file, ...args] = host.command(argv);
  const child = spawn(file, args, { stdio: ["pipe", "pipe", "inherit"] });
  return {
    pid: child.pid!,
    kill: () => child.kill("SIGKILL"),
    input: child.stdin,
    output: createInterface({ input: child.stdout }),
  };
}
