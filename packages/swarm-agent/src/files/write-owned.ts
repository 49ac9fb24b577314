import { chmod, chown, rm, writeFile } from "node:fs/promises";
import { ExecutorError, systemCodeOf, textOf, unsupported } from "../errors.ts";

export interface Owner {
  readonly uid: number;
  readonly gid: number;
  /** Permission bits. */
  readonly mode: number;
}

/**
 * Writes a file with an owner and mode. Until both are set, only this user can read it.
 * @throws ExecutorError `spec-unsupported` if the owner is not possible, `temporary` if writing
 *   fails.
 */
export async function writeOwned(path: string, content: Uint8Array, owner: Owner): Promise<void> {
  const { uid, gid, mode } = owner;
  if (!Number.isSafeInteger(uid) || !Number.isSafeInteger(gid)) {
    throw unsupported("the owner of a secret or config must be a numeric id");
  }
  try {
    // If the file was missing once, the Engine may have created a folder in its place.
    await rm(path, { force: true, recursive: true });
    await writeFile(path, content, { mode: 0o600, flag: "wx" });
    // Without root, the default owner 0 means the agent's user. Processes run as that user, and
    // containers see it as root.
    if (process.getuid?.() === 0 || uid !== 0 || gid !== 0) await chown(path, uid, gid);
    await chmod(path, mode);
  } catch (cause) {
    if (systemCodeOf(cause) === "EPERM") {
      throw unsupported(
        `the agent must run as root to set the owner ${uid}:${gid} on a secret or config`,
        { cause },
      );
    }
    const message = `could not write a secret or config: ${textOf(cause)}`;
    throw new ExecutorError("temporary", message, { cause });
  }
}
