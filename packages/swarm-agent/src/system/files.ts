import { lstatSync, readFileSync } from "node:fs";
import { access, lstat, open, opendir, readFile, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { systemCodeOf } from "../errors.ts";

/**
 * For `.catch`: the result is `undefined` if the file does not exist. Throws all other errors
 * again.
 */
export function ignoreMissing(error: unknown): undefined {
  // Files in /proc also fail with ESRCH when their process has just ended.
  if (systemCodeOf(error) !== "ENOENT" && systemCodeOf(error) !== "ESRCH") throw error;
}

/**
 * For `.catch`: the result is `undefined` after an error with one of these codes. Throws all other
 * errors again.
 */
export function ignoreCodes(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes(systemCodeOf(error) ?? "")) throw error;
  };
}

/** The result of a blocking call, or `undefined` if it throws an error with one of these codes. */
export function unlessCodes<T>(codes: readonly string[], call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    ignoreCodes(...codes)(error);
    return undefined;
  }
}

/** Whether the path exists, without following a final symlink. Rejects on I/O errors. */
export async function pathExists(path: string): Promise<boolean> {
  return (await lstat(path).catch(ignoreMissing)) !== undefined;
}

/** As {@link pathExists}. Node's `existsSync` returns false after any error. */
export function pathExistsSync(path: string | URL): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

/**
 * Whether the path is accessible. False after any error. Use {@link pathExists} for a decision
 * about data.
 */
export function isAccessible(path: string, mode?: number): Promise<boolean> {
  return access(path, mode).then(
    () => true,
    () => false,
  );
}

/**
 * Replaces a file atomically: writes a new file, syncs it, renames it, and syncs the folder. After
 * a crash the file has either the old or the new content.
 */
export async function writeFileAtomically(path: string, content: string): Promise<void> {
  const beside = `${path}.new`;
  await writeFile(beside, content, { mode: 0o600, flush: true });
  await rename(beside, path);
  await syncEntries(dirname(path));
}

/** Syncs a folder, making its entries durable. */
export async function syncEntries(folder: string): Promise<void> {
  await using handle = await open(folder, "r");
  await handle.sync();
}

/** The text of a file. Empty if the file does not exist. Rejects after any other error. */
export async function readText(path: string): Promise<string> {
  return (await readFile(path, "utf8").catch(ignoreMissing)) ?? "";
}

/**
 * As {@link readText}, for `/proc` and control groups. Also empty if the kernel does not show the
 * file to this process.
 */
export async function readKernelFile(path: string): Promise<string> {
  return (await readFile(path, "utf8").catch(ignoreHidden)) ?? "";
}

/**
 * Like {@link readKernelFile}, but avoids the thread pool, which costs ten times more than the
 * read. Only for counters, which wait for nothing.
 */
export function readKernelFileNow(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    ignoreHidden(error);
    return "";
  }
}

// A control group gives ENODEV while it is removed, and ENOTSUP if it has threads instead of
// processes.
const ignoreHidden = ignoreCodes("ENOENT", "ESRCH", "EACCES", "EPERM", "ENODEV", "ENOTSUP");

/**
 * Whether the path is an empty folder. False for a file, and `undefined` without permission to read
 * it.
 */
export async function isEmptyFolder(path: string): Promise<boolean | "missing" | undefined> {
  try {
    await using folder = await opendir(path);
    // A new file system has this folder.
    for await (const { name } of folder) if (name !== "lost+found") return false;
    return true;
  } catch (error) {
    const code = systemCodeOf(error);
    return code === "ENOENT" ? "missing" : code === "ENOTDIR" ? false : undefined;
  }
}
