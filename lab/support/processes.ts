import { readdirSync, readFileSync } from "node:fs";

/** The processes of all hosts of this machine. */
export function allPids(): number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** Reads a file of a process in `/proc`. Empty if the process has ended. */
export function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}

/**
 * The parent of a process, its CPU time, and that of its ended children. `undefined` if the process
 * has ended.
 */
export function statusOf(pid: number) {
  const text = readProc(pid, "stat");
  if (text === "") return undefined;
  const fields = text.split(") ").at(-1)!.split(" ").map(Number);
  // Linux counts in hundredths of a second, for user and kernel mode.
  const msAt = (at: number): number => 10 * (fields[at]! + fields[at + 1]!);
  return { pid, parent: fields[1]!, cpuMs: msAt(11), childrenCpuMs: msAt(13) };
}

/** Resident memory. `undefined` if the process has ended. */
export function residentKib(pid: number): number | undefined {
  const kibibytes = /VmRSS:\s+(\d+)/.exec(readProc(pid, "status"))?.[1];
  return kibibytes === undefined ? undefined : Number(kibibytes);
}

export function isInContainer(pid: number): boolean {
  return /^NSpid:\s+\d+\s+\d/m.test(readProc(pid, "status"));
}
