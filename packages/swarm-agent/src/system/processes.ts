import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { constants } from "node:os";
import { systemCodeOf } from "../errors.ts";
import { ignoreMissing, readKernelFile } from "./files.ts";

/** Reads a file of a process in `/proc`. Empty if there is no such process. */
export async function readProc(pid: number, name: string): Promise<string> {
  return (await readFile(`/proc/${pid}/${name}`, "utf8").catch(ignoreMissing)) ?? "";
}

/**
 * Like {@link readProc}, but synchronous, avoiding the thread pool, which costs ten times more than
 * the read. Only for `stat` and `status`: other files may wait for the memory of their process.
 */
export function readProcNow(pid: number, name: "stat" | "status"): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch (error) {
    ignoreMissing(error);
    return "";
  }
}

/** Whether this process runs as root. */
export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/**
 * Sends a signal. Does nothing if there is no such process. A negative pid means a process group.
 */
export function kill(pid: number, signal: number): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (systemCodeOf(error) !== "ESRCH") throw error;
  }
}

/** Sends SIGKILL. Never throws, so listeners can call it. */
export function tryKill(pid: number): void {
  try {
    process.kill(pid, constants.signals.SIGKILL);
  } catch {
    // It has ended, or has changed its user, e.g. with `sudo`. The task must end anyway.
  }
}

/** An id that changes with each boot. Empty on other systems than Linux. */
export async function readBootId(): Promise<string> {
  return (await readKernelFile("/proc/sys/kernel/random/boot_id")).trim();
}
