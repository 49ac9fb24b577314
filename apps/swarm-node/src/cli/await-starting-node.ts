import { setTimeout as sleep } from "node:timers/promises";
import { connectFailure, isDataDirectoryLocked } from "@waggle/node/host";
import type { CliIo } from "../io/cli-io.ts";
import { START_GRACE_MS_MAX, START_WAIT_TIMEOUT_MS } from "../limits.ts";

const POLL_MS = 50;
/** If waiting takes longer than this, a message says so. */
const SILENT_MS = 1_000;
/** How much longer than this command a node may take to start. */
const MARGIN_MS = 1_000;
/** Errors of connecting to a socket that no node serves yet. */
const NOT_YET = ["ENOENT", "ECONNREFUSED"];

/**
 * Waits if a node is starting but does not serve its socket yet, so that `swarm-node run &` and the next command can be
 * pasted together. Returns when the node serves, when no node is starting, or after a timeout. The command then reports
 * the error.
 */
export async function awaitStartingNode(
  socketPath: string,
  dataDirectory: string,
  io: Pick<CliIo, "err" | "signal">,
  uptimeMs: () => number = () => process.uptime() * 1000,
): Promise<void> {
  const begin = uptimeMs();
  // If a node was started together with this command, it needs about as long as this command to start and lock its data
  // directory.
  const graceEnd = begin + Math.min(begin + MARGIN_MS, START_GRACE_MS_MAX);
  let isMentioned = false;
  while (!io.signal.aborted && NOT_YET.includes((await connectFailure(socketPath)) ?? "")) {
    const now = uptimeMs();
    const isStarting = await isDataDirectoryLocked(dataDirectory);
    if (now > (isStarting ? begin + START_WAIT_TIMEOUT_MS : graceEnd)) return;
    if (isStarting && !isMentioned && now - begin > SILENT_MS) {
      io.err(`waiting for the node at ${socketPath} to start\n`);
      isMentioned = true;
    }
    await sleep(POLL_MS, undefined, { signal: io.signal }).catch(() => undefined);
  }
}
