import { DISK_PROGRAM_TIMEOUT_MS } from "../limits.ts";
import { pathExists } from "./files.ts";
import { runProgram } from "./run-program.ts";

/**
 * Deletes a folder that may be large, if it exists. Node's `rm` begins with all entries of a folder
 * at once, and stalls the event loop for a second if they are 50,000.
 */
export async function removeTree(path: string): Promise<void> {
  if (!(await pathExists(path))) return;
  await runProgram("rm", ["-rf", "--", path], { timeoutMs: DISK_PROGRAM_TIMEOUT_MS });
}
