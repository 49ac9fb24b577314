import { open, rename } from "node:fs/promises";
import { dirname } from "node:path";

/** The file that {@link replaceFile} writes first. A crash can leave it behind. */
export function temporaryOf(path: string): string {
  return `${path}.new`;
}

/** Replaces a file atomically and syncs it. Only its owner can read it. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const temporary = temporaryOf(path);
  const file = await open(temporary, "w", 0o600);
  try {
    // An existing file keeps its old mode.
    await file.chmod(0o600);
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(temporary, path);
  await syncDirectory(dirname(path));
}

/** Makes the names in a directory durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
