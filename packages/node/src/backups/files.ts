import { randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, writeFile } from "node:fs/promises";
import { codeOf, NodeError } from "../base/errors.ts";
import { formatUnlockKey } from "../base/identity/autolock.ts";
import { type BackupHeader, checkBackup } from "../membership/backup/backup-file.ts";

const KEY_BYTES = 32;

/** Generates a backup key, formatted for users. */
export function createKey(): string {
  return formatUnlockKey(randomBytes(KEY_BYTES).toString("base64"));
}

/**
 * Creates a file that only its owner can read, and syncs it.
 * @param name - The path that the user knows, for errors.
 */
export async function writePrivate(
  path: string,
  content: string | AsyncIterable<Uint8Array>,
  name = path,
): Promise<void> {
  await using handle = await open(path, "wx", 0o600).catch((cause: unknown) => {
    const message = `cannot create ${name} (${codeOf(cause)}). No backup was written. Choose a folder that exists and that you may write to.`;
    throw new NodeError("invalid-argument", message, { cause });
  });
  await writeFile(handle, content);
  await handle.sync();
}

/** Reads a whole backup, and checks its checksum. @throws NodeError */
export async function checkFile(file: string): Promise<BackupHeader> {
  try {
    return await checkBackup(createReadStream(file));
  } catch (cause) {
    if (cause instanceof NodeError) throw cause;
    const message = `cannot read ${file} (${codeOf(cause)}). Nothing changed.`;
    throw new NodeError("invalid-argument", message, { cause });
  }
}
