import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { temporaryName } from "./names.ts";
import { type Vfs, withFile, writeFully } from "./vfs/vfs.ts";

/** Creates or replaces a small file, atomically and durably. @throws disk errors. */
export async function replaceFile(
  { vfs, directory }: { readonly vfs: Vfs; readonly directory: string },
  name: string,
  content: Uint8Array,
): Promise<void> {
  const path = join(directory, temporaryName("log", randomUUID()));
  try {
    await withFile(vfs.open(path, "create"), async (file) => {
      await writeFully(file, content, 0);
      await file.sync();
    });
    await vfs.rename(path, join(directory, name));
  } catch (error) {
    await vfs.remove(path).catch(() => undefined);
    throw error;
  }
  await vfs.syncDirectory(directory);
}
