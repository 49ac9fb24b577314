import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import type { Host } from "../../src/index.ts";

/**
 * Starts a program that sleeps. Resolves when it is on the host: a child enters the namespaces
 * after its start.
 */
export async function startSleeper(host: Host): Promise<ChildProcess> {
  const [file, ...args] = host.command(["sh", "-c", "echo; exec sleep 1000"]);
  const child = spawn(file, args, { stdio: ["ignore", "pipe", "ignore"] });
  await once(child.stdout, "data");
  return child;
}
