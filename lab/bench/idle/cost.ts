import { setTimeout as sleep } from "node:timers/promises";
import { allPids, readProc, residentKib, statusOf } from "../../support/processes.ts";

/** What a node costs while nothing changes. */
export interface IdleCost {
  /** Percent of one core, with the programs that the node starts. */
  readonly cpuPercent: number;
  /** Sent and received, with all headers. */
  readonly bytesPerSecond: number;
  readonly megabytes: number;
}

/** Watches nodes for some minutes. Each must have its own host. */
export async function idleCosts(pids: readonly number[], minutes: number): Promise<IdleCost[]> {
  const [cpuMs, bytes] = [cpuMsWithChildren(pids), pids.map(trafficBytes)];
  const startedMs = performance.now();
  await sleep(minutes * 60_000);
  const elapsedMs = performance.now() - startedMs;
  return cpuMsWithChildren(pids).map((ms, at) => ({
    cpuPercent: (100 * (ms - cpuMs[at]!)) / elapsedMs,
    bytesPerSecond: (1_000 * (trafficBytes(pids[at]!) - bytes[at]!)) / elapsedMs,
    megabytes: (residentKib(pids[at]!)! * 1024) / 1e6,
  }));
}

export function describeCost({ cpuPercent, bytesPerSecond, megabytes }: IdleCost): string {
  return `${cpuPercent.toFixed(2)} % of a core, ${bytesPerSecond.toFixed(0)} bytes/s, ${megabytes.toFixed(0)} MB`;
}

/**
 * For each process, its CPU time with that of all programs that it has started, whether they still
 * run or not.
 */
function cpuMsWithChildren(pids: readonly number[]): number[] {
  const all = allPids().flatMap((pid) => statusOf(pid) ?? []);
  const msOf = (pid: number): number => {
    let ms = 0;
    for (const each of all) {
      if (each.pid === pid) ms += each.cpuMs + each.childrenCpuMs;
      else if (each.parent === pid) ms += msOf(each.pid);
    }
    return ms;
  };
  return pids.map(msOf);
}

/**
 * Bytes that the host of a process has sent and received on `eth0`, with all headers.
 * @throws if it has ended.
 */
function trafficBytes(pid: number): number {
  const counters = /eth0:\s*(.*)/.exec(readProc(pid, "net/dev"))?.[1];
  if (counters === undefined) throw new Error(`the node with the pid ${pid} has ended`);
  const fields = counters.split(/\s+/).map(Number);
  return fields[0]! + fields[8]!;
}
