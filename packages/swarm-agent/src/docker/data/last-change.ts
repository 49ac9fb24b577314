import { lstat, opendir } from "node:fs/promises";
import { join } from "node:path";
import { ignoreCodes } from "../../system/files.ts";

/** Running tasks delete files during the search. */
const unlessVanished = ignoreCodes("ENOENT");

/**
 * The latest modification time of a folder and of all that is in it. A copy keeps these times, so
 * they tell which of two copies was written last. Links are not followed.
 * @returns `undefined` if a part cannot be read, or if `isLate` has ended the search.
 */
export async function findLastChange(
  folder: string,
  isLate: () => boolean,
): Promise<number | undefined> {
  let latestMs = 0;
  const unread = [folder];
  const recordMtime = async (path: string): Promise<void> => {
    const { mtimeMs, ctimeMs } = await lstat(path);
    // A program can set mtime into the future, where it would hide all later writes.
    latestMs = Math.max(latestMs, Math.min(mtimeMs, ctimeMs));
  };
  const read = async (path: string): Promise<void> => {
    await recordMtime(path);
    await using entries = await opendir(path);
    for await (const entry of entries) {
      if (isLate()) throw new Error("the search takes too long");
      const child = join(path, entry.name);
      if (entry.isDirectory()) unread.push(child);
      else await recordMtime(child).catch(unlessVanished);
    }
  };
  try {
    for (let path = unread.pop(); path !== undefined; path = unread.pop()) {
      await read(path).catch(unlessVanished);
    }
  } catch {
    return undefined;
  }
  return latestMs === 0 ? undefined : Math.floor(latestMs);
}
