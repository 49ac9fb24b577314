import { readFileSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { logSlicer } from "../execution/time-slicers.ts";
import type { UsageReading } from "../executor.ts";
import { readProcNow } from "../system/processes.ts";
import { statFields } from "./identity.ts";
import { SESSION_INDEX_FRESH_MS } from "./limits.ts";

/** The processes of a machine. */
interface ProcessSource {
  /** May return the same array while `lastPid` is the same. */
  list(lastPid: number): Promise<readonly number[]>;
  /** The pid that the kernel has assigned last. Pids increase, and wrap around at a limit. */
  lastPid(): Promise<number>;
  /** `NaN` if the process has ended or is hidden. */
  sessionOf(pid: number): Promise<number>;
  /** Monotonic milliseconds. */
  now(): number;
}

/**
 * Returns a function that finds the processes of a session. They may have ended or left it since.
 *
 * A process enters a session only when it is created, or by starting its own. So each one is read
 * once, and the cost of a call follows the new processes, not all of the machine. Calls at the same
 * time share one pass.
 */
export function createSessionIndex(source: ProcessSource): (id: number) => Promise<number[]> {
  let known = { pids: [] as readonly number[], lastPid: 0, atMs: -Infinity };
  let sessionByPid = new Map<number, number>();
  let pidsBySession = new Map<number, number[]>();
  let pass: Promise<void> | undefined;

  const update = async (): Promise<void> => {
    const atMs = source.now();
    const lastPid = await source.lastPid();
    const pids = await source.list(lastPid);
    const isFresh = atMs - known.atMs < SESSION_INDEX_FRESH_MS;
    if (!isFresh || pids !== known.pids) {
      await index(pids, (pid) => isFresh && !isAssignedBetween(pid, known.lastPid, lastPid));
    }
    known = { pids, lastPid, atMs };
  };

  const index = async (pids: readonly number[], isSame: (pid: number) => boolean) => {
    const before = sessionByPid;
    sessionByPid = new Map();
    pidsBySession = new Map();
    for (const pid of pids) {
      const id = (isSame(pid) ? before.get(pid) : undefined) ?? (await source.sessionOf(pid));
      sessionByPid.set(pid, id);
      pidsBySession.getOrInsert(id, []).push(pid);
    }
  };

  return async (id) => {
    await (pass ??= update().finally(() => (pass = undefined)));
    // The first process may have been read before it started the session.
    return [id, ...(pidsBySession.get(id) ?? []).filter((pid) => pid !== id)];
  };
}

function isAssignedBetween(pid: number, after: number, last: number): boolean {
  return after <= last ? pid > after && pid <= last : pid > after || pid <= last;
}

/**
 * Linux counts CPU time for programs in hundredths of a second, on all architectures that Node
 * supports.
 */
const TICK_MS = 10;

function readLastPid(): number {
  return Number(readFileSync("/proc/loadavg", "utf8").split(" ").at(-1));
}

let listed = { lastPid: 0, pids: [] as readonly number[] };

/**
 * Lists the pids. The list is cached until a new process is created, so it may include exited ones.
 */
async function listPids(lastPid: number): Promise<readonly number[]> {
  // Some sandboxes always report 0.
  if (lastPid === 0 || lastPid !== listed.lastPid) {
    listed = { lastPid, pids: (await readdir("/proc")).map(Number).filter(Number.isInteger) };
  }
  return listed.pids;
}

const membersOf = createSessionIndex({
  list: listPids,
  lastPid: () => Promise.resolve(readLastPid()),
  sessionOf: async (pid) => Number(statFields(await read(pid, "stat"))[3]),
  now: () => performance.now(),
});

/**
 * Adds up the processes of a session, as each task has one. Pages that they share count for each of
 * them. Rejects on a system without `/proc`.
 */
export async function readSessionUsage(sessionId: number): Promise<UsageReading | undefined> {
  let total: UsageReading | undefined;
  for (const pid of await membersOf(sessionId)) {
    const fields = statFields(await read(pid, "stat")).map(Number);
    if (fields[3] !== sessionId) continue;
    // User and system time, of the process and of its children that have ended.
    const ticks = fields.slice(11, 15).reduce((sum, each) => sum + each, 0);
    const kibibytes = Number(/^VmRSS:\s+(\d+)/m.exec(await read(pid, "status"))?.[1] ?? 0);
    total = {
      cpuMs: (total?.cpuMs ?? 0) + ticks * TICK_MS,
      memoryBytes: (total?.memoryBytes ?? 0) + kibibytes * 1024,
    };
  }
  return total;
}

/** The pids of a session's processes. Rejects on a system without `/proc`. */
export async function listSession(sessionId: number): Promise<readonly number[]> {
  const pids = [];
  for (const pid of await membersOf(sessionId)) {
    if (Number(statFields(await read(pid, "stat"))[3]) === sessionId) pids.push(pid);
  }
  return pids;
}

/** Reads a process's file in `/proc`. Processes of other users may be hidden. */
async function read(pid: number, name: "stat" | "status"): Promise<string> {
  await logSlicer.pause();
  try {
    return readProcNow(pid, name);
  } catch {
    return "";
  }
}
