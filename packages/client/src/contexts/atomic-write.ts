import { existsSync } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { codeOf } from "../helpers.ts";
import { ContextError } from "./errors.ts";

/**
 * Writes a file atomically: `write` creates a temporary file beside `file`, which is synced and
 * then renamed.
 * @throws ContextError `unwritable` for a system error, such as a full disk. Other errors from
 *   `write` pass through.
 */
export async function writeFileAtomically(
  file: string,
  write: (partial: string) => Promise<void>,
): Promise<void> {
  const partial = `${file}.${process.pid}.partial`;
  try {
    await write(partial);
    {
      await using handle = await open(partial, "r");
      await handle.sync();
    }
    await rename(partial, file);
  } catch (cause) {
    // `rm` fails in a folder that may not be read, and would hide the first error.
    if (existsSync(partial)) await rm(partial);
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    const message = `cannot write ${file} (${codeOf(cause)}). It was not changed.`;
    throw new ContextError("unwritable", message, { cause });
  }
}
