import { systemCodeOf, textOf } from "../errors.ts";
import { DISK_FREE_BYTES_MIN } from "../limits.ts";
import { readDiskSpace } from "./disk-space.ts";

const FULL = "is full: free some space";

/**
 * Checks a folder's disk, and describes any problem and its fix. `undefined` if there is none, or
 * if the folder does not exist.
 * @param tryWrite Rejects with the system's error if the folder cannot be written.
 * @param hadProblem The last result. Clearing a problem needs more free space, to avoid flapping.
 */
export async function checkDisk(
  folder: string,
  tryWrite: () => Promise<void>,
  hadProblem: boolean,
): Promise<string | undefined> {
  try {
    await tryWrite();
    const space = await readDiskSpace(folder);
    const freeBytes = process.getuid?.() === 0 ? space.freeBytesForRoot : space.freeBytes;
    const hasNoSpace = freeBytes < DISK_FREE_BYTES_MIN * (hadProblem ? 2 : 1);
    return hasNoSpace || space.freeInodes === 0 ? FULL : undefined;
  } catch (error) {
    const code = systemCodeOf(error);
    // Too many open files say nothing about the disk.
    if (code === "ENOENT" || code === "EMFILE" || code === "ENFILE") return undefined;
    if (code === "ENOSPC" || code === "EDQUOT") return FULL;
    if (code === "EROFS") return "is read-only: repair it, and mount it for writing";
    return `cannot be written (${code ?? textOf(error)}): check the disk and the folder's permissions`;
  }
}
