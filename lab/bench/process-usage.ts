import { readdirSync, readFileSync } from "node:fs";

/** The unit of CPU times in `/proc`. */
const TICK_MS = 10;

/** Resident memory of a process. @throws if it has ended. */
export function residentMb(pid: number): number {
  const kibibytes = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1];
  return (Number(kibibytes) * 1024) / 1e6;
}

/** For each process, its CPU time with that of all programs that it has started, whether they still run or not. */
export function cpuMsWithChildren(pids: readonly number[]): number[] {
  const all = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => statusOf(pid) ?? []);
  const ticksOf = (pid: number): number => {
    let ticks = 0;
    for (const each of all) {
      if (each.pid === pid) ticks += each.ticks;
      else if (each.parent === pid) ticks += ticksOf(each.pid);
    }
    return ticks;
  };
  return pids.map((pid) => ticksOf(pid) * TICK_MS);
}

/** Bytes that the host of a process has sent and received on `eth0`, with all headers. */
export function trafficBytes(pid: number): number {
  const counters = /eth0:\s*(.*)/.exec(readFileSync(`/proc/${pid}/net/dev`, "utf8"))![1]!;
  const fields = counters.split(/\s+/).map(Number);
  return fields[0]! + fields[8]!;
}

/** `undefined` if the process has ended. */
function statusOf(pid: string): { pid: number; parent: number; ticks: number } | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = text.split(") ").at(-1)!.split(" ").map(Number);
    const ticks = fields.slice(11, 15).reduce((sum, each) => sum + each);
    return { pid: Number(pid), parent: fields[1]!, ticks };
  } catch {
    return undefined;
  }
}
