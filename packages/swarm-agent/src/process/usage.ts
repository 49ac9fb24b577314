import { readdir, readFile } from "node:fs/promises";
import type { UsageReading } from "../executor.ts";
import { readProc } from "../internal/system.ts";
import { statFields } from "./identity.ts";
import { createSessionIndex } from "./sessions.ts";

/** Linux counts CPU time for programs in hundredths of a second, on all architectures that Node supports. */
const TICK_MS = 10;

const membersOf = createSessionIndex({
  list: async () => (await readdir("/proc")).map(Number).filter(Number.isInteger),
  lastPid: async () => Number((await readFile("/proc/loadavg", "utf8")).split(" ").at(-1)),
  sessionOf: async (pid) => Number(statFields(await read(pid, "stat"))[3]),
  now: () => performance.now(),
});

/**
 * Adds up the processes of a session, as each task has one. Pages that they share count for each of them. Rejects on a
 * system without `/proc`.
 */
export async function usageOfSession(sessionId: number): Promise<UsageReading | undefined> {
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

/** The processes of other users may be hidden. */
function read(pid: number, name: string): Promise<string> {
  return readProc(pid, name).catch(() => "");
}
