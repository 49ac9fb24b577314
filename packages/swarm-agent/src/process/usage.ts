import { readdir } from "node:fs/promises";
import type { UsageReading } from "../executor.ts";
import { readProc } from "../internal/system.ts";
import { statFields } from "./identity.ts";

/** Linux counts CPU time for programs in hundredths of a second, on all architectures that Node supports. */
const TICK_MS = 10;

/** The CPU time of each process in milliseconds, by session and pid. */
type Sessions = ReadonlyMap<number, ReadonlyMap<number, number>>;

let scan: Promise<Sessions> | undefined;

/**
 * Adds up the processes of a session, as each task has one. Pages that they share count for each of them. Tasks that are
 * measured together share one pass through `/proc`. Rejects on a system without it.
 */
export async function usageOfSession(sessionId: number): Promise<UsageReading | undefined> {
  scan ??= readSessions().finally(() => (scan = undefined));
  const members = (await scan).get(sessionId);
  if (members === undefined) return undefined;
  const total = { cpuMs: 0, memoryBytes: 0 };
  for (const [pid, cpuMs] of members) {
    total.cpuMs += cpuMs;
    total.memoryBytes +=
      1024 * Number(/^VmRSS:\s+(\d+)/m.exec(await read(pid, "status"))?.[1] ?? 0);
  }
  return total;
}

async function readSessions(): Promise<Sessions> {
  const sessions = new Map<number, Map<number, number>>();
  for (const pid of (await readdir("/proc")).map(Number).filter(Number.isInteger)) {
    const fields = statFields(await read(pid, "stat")).map(Number);
    const sessionId = fields[3];
    if (sessionId === undefined) continue;
    // User and system time, of the process and of its children that have ended.
    const ticks = fields.slice(11, 15).reduce((sum, each) => sum + each, 0);
    const members = sessions.get(sessionId) ?? new Map<number, number>();
    sessions.set(sessionId, members.set(pid, ticks * TICK_MS));
  }
  return sessions;
}

/** The processes of other users may be hidden. */
function read(pid: number, name: string): Promise<string> {
  return readProc(pid, name).catch(() => "");
}
