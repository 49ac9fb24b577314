import { readFile } from "node:fs/promises";
import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { buildNode } from "../built-node.ts";

/** The start of a command whose node measures the pauses of its event loop. */
export function watchingEventLoop(): string[] {
  const watcher = new URL("watch-event-loop.mjs", import.meta.url);
  return ["env", `NODE_OPTIONS=--import=${watcher.href} ${process.env["NODE_OPTIONS"] ?? ""}`];
}

/** Starts three managers of a built program. They measure the pauses of their event loops. */
export async function startManagers(file: string = buildNode()): Promise<TestSwarm> {
  const launcher = watchingEventLoop();
  const program = [process.execPath, file];
  return startSwarm({ managers: 3, workers: 0, logLevel: "warn", launcher, program });
}

/**
 * Returns the longest pause of the manager's event loop since the previous call, in milliseconds of
 * CPU time.
 */
export async function longestPause(manager: LocalNode): Promise<number> {
  const logged = async (): Promise<readonly number[]> => {
    const log = await readFile(manager.logFile, "utf8");
    return Array.from(log.matchAll(/longest pause: (\d+) ms/g), ([, ms]) => Number(ms));
  };
  const { length } = await logged();
  manager.signal("SIGUSR2");
  return waitUntil("the longest pause", async () => (await logged())[length]);
}

/** The Raft term increases with each election. */
export async function termOf({ client }: LocalNode): Promise<number> {
  return (await client.info()).Swarm.Raft!.Term;
}
