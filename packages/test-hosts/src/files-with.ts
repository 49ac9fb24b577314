import { lstat, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";

/** A shorter text could occur in encrypted data by chance. */
const TEXT_LENGTH_MIN = 5;

/**
 * Returns the files in a directory that contain the text unencrypted. A node may be running in it.
 */
export async function filesWith(directory: string, text: string): Promise<readonly string[]> {
  if (text.length < TEXT_LENGTH_MIN) throw new Error(`"${text}" is too short to search for`);
  for (;;) {
    try {
      return await search(directory, text);
    } catch (error) {
      // A file was renamed or deleted during the search. Its new name may be missing from the list.
      const { code, path } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT" || path === directory) throw error;
    }
  }
}

async function search(directory: string, text: string): Promise<readonly string[]> {
  const found: string[] = [];
  for (const name of await readdir(directory, { recursive: true })) {
    const path = join(directory, name);
    if ((await lstat(path)).isFile() && (await readFile(path)).includes(text)) found.push(path);
  }
  return found;
}
