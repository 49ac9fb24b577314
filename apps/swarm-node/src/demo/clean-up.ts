import { execFile, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { waitFor } from "@waggle/client/internal";
import { findEngine } from "@waggle/node/internal/host";
import { systemDisk } from "@waggle/node/internal";
import { readIdentity, removeLeftoverNetworks } from "@waggle/node/internal/maintenance";
import type { Executor } from "@waggle/swarm-agent";
import { createDockerExecutor } from "@waggle/swarm-agent/docker";
import { createProcessExecutor } from "@waggle/swarm-agent/process";
import { messageOf, unavailable } from "../errors.ts";
import { isRunning, listProcesses } from "../processes/list-processes.ts";

const NODE_STOP_TIMEOUT_MS = 20_000;
const KILL_TIMEOUT_MS = 5_000;
const POLL_MS = 50;

/**
 * Stops all nodes and tasks of a demo on this machine, including tasks of killed nodes, and deletes
 * its folder. Can be called repeatedly, also by several processes at the same time.
 * @throws NodeError `unavailable` if something does not stop. The message names it, and the folder
 *   is not deleted.
 */
export async function cleanUpRun(directory: string): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  const nodes = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  const problems: string[] = [];
  const attempt = async (name: string, work: Promise<void>): Promise<void> => {
    await work.catch((error: unknown) => problems.push(`${name}: ${messageOf(error)}`));
  };
  await Promise.all(nodes.map((name) => attempt(name, stopNodeAndTasks(join(directory, name)))));
  await attempt("networks", removeNetworks());
  if (problems.length > 0) {
    const message = `some processes or tasks did not stop, so ${directory} was not deleted. ${problems.join("; ")}`;
    throw unavailable(message);
  }
  await rm(directory, { recursive: true, force: true, maxRetries: 5 });
}

/**
 * Removes the networks of killed nodes. Only nodes of a demo have tunnels on loopback. The networks
 * of a running node are locked and stay.
 */
async function removeNetworks(): Promise<void> {
  const links = await promisify(execFile)("ip", ["-details", "-oneline", "link"]).catch(
    () => undefined,
  );
  if (links === undefined || !/ wglx-\d+: .* local 127\.0\.0\.1 /.test(links.stdout)) return;
  await removeLeftoverNetworks();
}

async function stopNodeAndTasks(dataDirectory: string): Promise<void> {
  await stopNodeProcesses(dataDirectory);
  // The timers of executors do not keep the process alive.
  const untilDone = setInterval(() => undefined, NODE_STOP_TIMEOUT_MS);
  try {
    for (const executor of await openExecutors(dataDirectory)) {
      const tasks = (await executor.heldTaskIds?.()) ?? [];
      await Promise.all(tasks.map(async (taskId) => executor.discard?.(taskId)));
      await executor.removeUnused?.();
      await executor.close?.();
    }
  } finally {
    clearInterval(untilDone);
  }
}

/** Sends SIGTERM first, and SIGKILL after a timeout. */
async function stopNodeProcesses(dataDirectory: string): Promise<void> {
  const pids = await nodeProcesses(dataDirectory);
  for (const signal of ["SIGCONT", "SIGTERM"] as const) signalAll(pids, signal);
  if (await waitForExit(pids, NODE_STOP_TIMEOUT_MS)) return;
  signalAll(pids, "SIGKILL");
  if (!(await waitForExit(pids, KILL_TIMEOUT_MS))) {
    throw new Error(`process ${pids.join(", ")} was killed but has not ended`);
  }
}

/**
 * Finds the node processes that use this data directory. A demo's folder name is random, so no
 * other process can match.
 */
async function nodeProcesses(dataDirectory: string): Promise<readonly number[]> {
  const argument = ` --data-dir=${dataDirectory} `;
  const processes = await listProcesses();
  return processes.filter(({ command }) => `${command} `.includes(argument)).map(({ pid }) => pid);
}

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already ended.
    }
  }
}

async function waitForExit(pids: readonly number[], timeoutMs: number): Promise<boolean> {
  const haveExited = async (): Promise<true | undefined> =>
    !(await Promise.all(pids.map(isRunning))).includes(true) || undefined;
  return (await waitFor({ timeoutMs, pollMs: POLL_MS }, haveExited)) ?? false;
}

async function openExecutors(dataDirectory: string): Promise<readonly Executor[]> {
  const processes = createProcessExecutor({ directory: join(dataDirectory, "processes") });
  const identity = await readIdentity(systemDisk, dataDirectory);
  const socketPath = await findEngine({ env: process.env });
  if (identity === undefined || socketPath === undefined) return [processes];
  const containers = createDockerExecutor({ nodeId: identity.nodeId, socketPath });
  // If the Engine is down, or this user cannot access it, it runs no containers of this node.
  const reachable = await containers.heldTaskIds?.().then(
    () => true,
    () => false,
  );
  return reachable === true ? [processes, containers] : [processes];
}

/**
 * Runs `command` if this process is killed and cannot clean up. Until then a shell waits, which
 * needs almost no memory. Returns a function that stops the shell; call it after cleaning up.
 */
export function runWhenKilled(command: readonly string[], logFile: string): () => Promise<void> {
  const log = openSync(logFile, "a");
  const shell = spawn("/bin/sh", ["-c", 'read -r _ || exec "$@"', "waggle-clean-up", ...command], {
    cwd: "/",
    // Signals to the process group, such as Ctrl-C in the terminal, do not reach the shell.
    detached: true,
    stdio: ["pipe", log, log],
  });
  closeSync(log);
  const ended = new Promise<void>((resolve) => {
    shell.once("exit", () => resolve()).once("error", () => resolve());
  });
  shell.stdin?.on("error", () => undefined);
  return async () => {
    shell.stdin?.end("cleaned up\n");
    await ended;
  };
}
