import { access, constants } from "node:fs/promises";
import { systemCodeOf } from "../../errors.ts";
import { ignoreCodes } from "../../system/files.ts";
import { ProgramError } from "../../system/run-program.ts";
import { syncAllFileSystems, syncFileSystem } from "../../system/sync.ts";

/**
 * Flushes a folder to disk, which the Engine does not do after a copy. If this process cannot see
 * the folder, it syncs all file systems. That does not reach an Engine in a virtual machine.
 * @throws if the disk hangs or reports an error, because the data may then not be on it.
 */
export async function syncFolder(path: string): Promise<void> {
  const isVisible = process.platform === "linux" && (await mayRead(path));
  await (isVisible ? syncFileSystem(path) : syncAllFileSystems()).catch((error: unknown) => {
    const lacksProgram = error instanceof ProgramError && systemCodeOf(error.cause) === "ENOENT";
    if (!lacksProgram) throw error;
  });
}

async function mayRead(path: string): Promise<boolean> {
  return (
    (await access(path, constants.R_OK).then(() => true, ignoreCodes("ENOENT", "EACCES"))) ?? false
  );
}
