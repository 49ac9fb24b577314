import { readFile, readdir, readlink } from "node:fs/promises";
import { constants } from "node:os";
import { join, resolve } from "node:path";
import { sleep } from "@waggle/swarm-state/internal";
import { isTaskId } from "../base/task-id.ts";
import { type AgentClock, createSystemClock, monotonicMs } from "../clock.ts";
import { ExecutorError } from "../errors.ts";
import { KILL_TIMEOUT_MS } from "../limits.ts";
import { kill } from "../system/processes.ts";
import { discardProcess } from "./discard.ts";
import { createControlGroups, removeGroups } from "./groups/control-groups.ts";
import { createProcessTable } from "./identity.ts";
import { ENVIRONMENTS_AT_ONCE_MAX } from "./limits.ts";
import { createTaskFiles } from "./task-files.ts";

/**
 * Time between SIGTERM and SIGKILL for the processes of a node whose records are gone, so that
 * their own grace periods are unknown.
 */
const ABANDONED_GRACE_MS = 5_000;

/** Interval between process scans while an abandoned node's processes are being stopped. */
const ABANDONED_POLL_MS = 200;

/** The tasks of a node that no agent will take over, because its records are gone. */
export interface AbandonedProcesses {
  readonly nodeId: string;
  /** The `directory` that its process executor had. */
  readonly directory: string;
  /** Tasks that may have left something although no process of them runs. Default: none. */
  readonly taskIds?: readonly string[] | undefined;
  /** Default: the system clock. */
  readonly clock?: AgentClock | undefined;
}

/** A process with the variables that every task gets. Its children inherit them. */
interface MarkedProcess {
  readonly pid: number;
  readonly nodeId: string;
  readonly taskId: string;
}

/**
 * Ids of the nodes with a task that still writes its output to a deleted file in this executor's
 * `directory`. Only on Linux.
 */
export async function findAbandonedNodes(directory: string): Promise<readonly string[]> {
  const nodeIds = new Set<string>();
  const ownMounts = await readProcLink("self", "ns/mnt");
  // Every start of a node waits for this. A link is much cheaper to read than an environment.
  const readIfAbandoned = async (pid: number): Promise<MarkedProcess | undefined> => {
    const output = await readProcLink(pid, "fd/1");
    const found = output.endsWith(" (deleted)") ? await readTaskMarkers(pid) : undefined;
    return found && output.startsWith(join(resolve(directory), found.taskId)) ? found : undefined;
  };
  for await (const { pid, nodeId } of markedProcesses(readIfAbandoned)) {
    // In another mount namespace, the same path may be a different directory.
    if ((await readProcLink(pid, "ns/mnt")) === ownMounts) nodeIds.add(nodeId);
  }
  return [...nodeIds];
}

/**
 * Stops all processes of the node's tasks, and removes their control groups, network namespaces and
 * secrets. It uses no stored pid: a process gets a signal right after its environment was read.
 * Finds processes only on Linux. Idempotent.
 * @throws ExecutorError `temporary` if something is left. Everything else was removed.
 */
export async function endAbandonedProcesses(options: AbandonedProcesses): Promise<void> {
  const { nodeId, directory, clock = createSystemClock() } = options;
  const taskIds = new Set(options.taskIds?.filter(isTaskId));
  const errors: unknown[] = [];
  if (!(await endProcesses(nodeId, clock, taskIds))) errors.push("a process survived SIGKILL");
  const [table, groups] = [createProcessTable(), createControlGroups()];
  const resources = await groups.resources();
  const anyLimits = {
    memoryBytes: Number(resources.includes("memory")),
    nanoCpus: Number(resources.includes("cpu")),
    pids: Number(resources.includes("pids")),
  };
  for (const taskId of taskIds) {
    try {
      await removeGroups(await groups.groupsFor(taskId, anyLimits), clock);
      const files = createTaskFiles(join(resolve(directory), taskId), table);
      await discardProcess(taskId, files, clock);
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) {
    throw new ExecutorError("temporary", `could not remove all tasks: ${String(errors[0])}`);
  }
}

/**
 * Adds the ids of the tasks that it finds to `taskIds`. Returns whether all processes have ended.
 */
async function endProcesses(
  nodeId: string,
  clock: AgentClock,
  taskIds: Set<string>,
): Promise<boolean> {
  const { SIGTERM, SIGKILL } = constants.signals;
  const killAtMs = monotonicMs(clock) + ABANDONED_GRACE_MS;
  for (let isFirst = true; ; isFirst = false) {
    const isLast = monotonicMs(clock) >= killAtMs + KILL_TIMEOUT_MS;
    let isAnyLeft = false;
    for await (const found of markedProcesses()) {
      if (found.nodeId !== nodeId) continue;
      isAnyLeft = true;
      taskIds.add(found.taskId);
      if (!isFirst && monotonicMs(clock) < killAtMs) continue;
      // A task's shell leads a group, in which processes may have changed their environment.
      kill(-found.pid, isFirst ? SIGTERM : SIGKILL);
      if (!isFirst) kill(found.pid, SIGKILL);
    }
    if (!isAnyLeft || isLast) return !isAnyLeft;
    await sleep(clock, ABANDONED_POLL_MS);
  }
}

async function* markedProcesses(read = readTaskMarkers): AsyncGenerator<MarkedProcess> {
  const names = await readdir("/proc").catch(() => []);
  const pids = names.map(Number).filter((pid) => pid > 1 && pid !== process.pid);
  for (let at = 0; at < pids.length; at += ENVIRONMENTS_AT_ONCE_MAX) {
    const found = await Promise.all(
      pids.slice(at, at + ENVIRONMENTS_AT_ONCE_MAX).map((pid) => read(pid)),
    );
    yield* found.filter((each) => each !== undefined);
  }
}

async function readTaskMarkers(pid: number): Promise<MarkedProcess | undefined> {
  // Empty for a zombie. Unreadable for a process of another user, unless this one is root.
  const environment = await readFile(`/proc/${pid}/environ`, "latin1").catch(() => "");
  const entries = environment.split("\0");
  const [nodeId, taskId] = ["WAGGLE_NODE_ID=", "WAGGLE_TASK_ID="].map((name) =>
    entries.find((entry) => entry.startsWith(name))?.slice(name.length),
  );
  if (nodeId === undefined || taskId === undefined || !isTaskId(taskId)) return undefined;
  return { pid, nodeId, taskId };
}

function readProcLink(pid: number | "self", name: string): Promise<string> {
  return readlink(`/proc/${pid}/${name}`).catch(() => "");
}
