import { DISK_PROGRAM_TIMEOUT_MS } from "../limits.ts";
import { runProgram } from "./run-program.ts";

/**
 * Writes the file system of a folder to its disk. This needs Linux. Rejects if the disk reports an
 * error.
 */
export async function syncFileSystem(folder: string): Promise<void> {
  await runProgram("sync", ["-f", folder], { timeoutMs: DISK_PROGRAM_TIMEOUT_MS });
}

/** Writes all file systems of this machine to their disks. */
export async function syncAllFileSystems(): Promise<void> {
  await runProgram("sync", [], { timeoutMs: DISK_PROGRAM_TIMEOUT_MS });
}
