import { execFile } from "node:child_process";
import { promisify } from "node:util";

const run = promisify(execFile);

/** Writes the file system of a folder to its disk. Rejects if the disk reports an error. */
export async function syncFileSystem(path: string): Promise<void> {
  await run("sync", ["-f", path]);
}

/**
 * The Engine does not sync after a copy. If this process cannot see the folder, this writes all file systems. That does not
 * reach an Engine in a virtual machine. Never rejects.
 */
export async function syncFolder(path: string): Promise<void> {
  await syncFileSystem(path)
    .catch(() => run("sync"))
    .catch(() => undefined);
}
