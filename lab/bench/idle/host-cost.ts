import { readdirSync } from "node:fs";
import { basename } from "node:path";
import type { Host } from "@waggle/test-hosts";
import { isInContainer, readProc, statusOf } from "../../support/processes.ts";

/** What some processes cost while nothing changes. */
export interface Cost {
  /** Percent of one core, with the children that have ended meanwhile. */
  readonly cpuPercent: number;
  /** How often a thread has gone to sleep. */
  readonly wakeUpsPerSecond: number;
  /** Anonymous memory, which leaves out the pages of program files. */
  readonly megabytes: number;
}

/** The cost of a host's processes outside of containers: by program, and under `all`. */
export type HostCost = ReadonlyMap<string, Cost>;

interface Counters {
  readonly program: string;
  readonly cpuMs: number;
  readonly wakeUps: number;
  readonly megabytes: number;
}

/** Resolves to a function that returns the host's cost since this call. */
export async function watchHost(host: Host): Promise<() => Promise<HostCost>> {
  const before = await readCounters(host);
  const startedMs = performance.now();
  return async () => {
    const after = await readCounters(host);
    const elapsedMs = performance.now() - startedMs;
    const costs = new Map<string, Cost>();
    for (const [id, { program, cpuMs, wakeUps, megabytes }] of after) {
      const start = before.get(id) ?? { cpuMs: 0, wakeUps: 0 };
      for (const name of ["all", program]) {
        const sum = costs.get(name) ?? { cpuPercent: 0, wakeUpsPerSecond: 0, megabytes: 0 };
        costs.set(name, {
          cpuPercent: sum.cpuPercent + (100 * (cpuMs - start.cpuMs)) / elapsedMs,
          wakeUpsPerSecond: sum.wakeUpsPerSecond + (1_000 * (wakeUps - start.wakeUps)) / elapsedMs,
          megabytes: sum.megabytes + megabytes,
        });
      }
    }
    return costs;
  };
}

export function describeCost({ cpuPercent, wakeUpsPerSecond, megabytes }: Cost): string {
  return `${cpuPercent.toFixed(3)} % of a core, ${wakeUpsPerSecond.toFixed(1)} wake-ups/s, ${megabytes.toFixed(1)} MB`;
}

/**
 * Has an entry for each thread, because only their CPU time is exact. That of a process counts in
 * steps of 10 ms, and serves for its ended children.
 */
async function readCounters(host: Host): Promise<Map<string, Counters>> {
  const counters = new Map<string, Counters>();
  for (const pid of await host.processes()) {
    const status = statusOf(pid);
    if (status === undefined || isInContainer(pid)) continue;
    const program = programOf(pid);
    const megabytes = (fieldOf(readProc(pid, "status"), "RssAnon") * 1_024) / 1e6;
    counters.set(`${pid}`, { program, cpuMs: status.childrenCpuMs, wakeUps: 0, megabytes });
    for (const thread of threadsOf(pid)) {
      counters.set(`${pid}/${thread}`, {
        program,
        cpuMs: Number(readProc(pid, `task/${thread}/schedstat`).split(" ")[0]) / 1e6,
        wakeUps: fieldOf(readProc(pid, `task/${thread}/status`), "voluntary_ctxt_switches"),
        megabytes: 0,
      });
    }
  }
  return counters;
}

/** The kernel has one name for all processes of Node.js. */
function programOf(pid: number): string {
  const [file = "", ...args] = readProc(pid, "cmdline").split("\0");
  if (file !== process.execPath) return basename(file);
  return args.includes("run") ? "node" : "relay";
}

function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return [];
    throw error;
  }
}

function fieldOf(status: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1] ?? 0);
}
