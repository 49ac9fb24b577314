import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { chmod, mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { messageOf, NodeError } from "../base/errors.ts";

/** The default data directory of root. */
export const SYSTEM_DATA_DIRECTORY = "/var/lib/waggle";

/**
 * The folder for the sockets of nodes running as root. Unlike a data directory, other users can
 * enter it.
 */
export const SHARED_FOLDER = "/run/waggle";

/** Who may use the API of a node that root runs, unless `--socket-group` names another group. */
const DEFAULT_GROUP = "docker";

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/** Where the node of a data directory serves other users, if root runs it. */
export function sharedSocketOf(dataDirectory: string): string {
  const isDefault = resolve(dataDirectory) === SYSTEM_DATA_DIRECTORY;
  return join(SHARED_FOLDER, `${isDefault ? "docker" : shortName(dataDirectory)}.sock`);
}

/** A short, fixed-length name derived from a path. */
export function shortName(path: string): string {
  return createHash("sha256").update(resolve(path)).digest("hex").slice(0, 8);
}

/**
 * Creates the shared socket folder if it is missing.
 * @throws the system's error.
 */
export async function ensureSharedFolder(): Promise<void> {
  // Whatever the umask is.
  if ((await mkdir(SHARED_FOLDER, { recursive: true })) !== undefined) {
    await chmod(SHARED_FOLDER, 0o755);
  }
}

/**
 * Lets the members of a group use a socket. Without a group, root gives it to `docker`, if that
 * exists.
 * @throws NodeError `invalid-argument`
 */
export async function grantGroupAccess(path: string, group: string | undefined): Promise<void> {
  try {
    // Node cannot look up a group, which may be in a directory service.
    if (group !== undefined || isRoot()) {
      await promisify(execFile)("chgrp", ["--", group ?? DEFAULT_GROUP, path], { timeout: 30_000 });
    }
  } catch (cause) {
    if (group !== undefined) {
      const reason = messageOf(cause).trim().split("\n").at(-1);
      throw new NodeError(
        "invalid-argument",
        `the socket cannot be given to the group "${group}" (${reason}). Create the group, or choose another --socket-group.`,
        { cause },
      );
    }
  }
  await chmod(path, 0o660);
}
