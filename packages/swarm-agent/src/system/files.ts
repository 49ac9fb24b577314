import { access, open, opendir, readFile, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { systemCodeOf } from "../errors.ts";

/** For `.catch`: the result is `undefined` if the file does not exist. Throws all other errors again. */
export function ignoreMissing(error: unknown): undefined {
  // Files in /proc also fail with ESRCH when their process has just ended.
  if (systemCodeOf(error) !== "ENOENT" && systemCodeOf(error) !== "ESRCH") throw error;
}

/** Without `mode`: whether the path exists. */
export function isAccessible(path: string, mode?: number): Promise<boolean> {
  return access(path, mode).then(
    () => true,
    () => false,
  );
}

/**
 * Replaces a file atomically: writes a new file, syncs it, renames it, and syncs the folder. After a crash the file has
 * either the old or the new content.
 */
export async function writeFileAtomically(path: string, content: string): Promise<void> {
  const beside = `${path}.new`;
  const file = await open(beside, "w", 0o600);
  try {
    await file.writeFile(content);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(beside, path);
  await syncEntries(dirname(path));
}

/** Makes the names in a folder durable. */
export async function syncEntries(folder: string): Promise<void> {
  const handle = await open(folder, "r");
  await handle.sync().finally(() => handle.close());
}

/** The text of a file. Empty if the file cannot be read. */
export function readText(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}

/** A file is never empty in this sense. `undefined` if this process may not look. */
export async function isEmptyFolder(path: string): Promise<boolean | "missing" | undefined> {
  try {
    // A new file system has this folder.
    for await (const { name } of await opendir(path)) if (name !== "lost+found") return false;
    return true;
  } catch (error) {
    const code = systemCodeOf(error);
    return code === "ENOENT" ? "missing" : code === "ENOTDIR" ? false : undefined;
  }
}
