import { open, rename } from "node:fs/promises";
import { dirname } from "node:path";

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
  const folder = await open(dirname(path), "r");
  await folder.sync().finally(() => folder.close());
}
