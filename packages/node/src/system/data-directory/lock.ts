import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { stat, unlink } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { isServed } from "../socket-path.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";

/**
 * Locks the data directory until the returned function is called. The lock is a socket on which
 * this process listens. On Linux it is in the abstract namespace, with the directory's device and
 * inode in its name, and disappears with the process. On other systems it is a file in the
 * directory, which is replaced if no process listens on it.
 * @throws NodeError `unavailable` if another process has locked it.
 */
export async function lockDataDirectory(
  directory: string,
  platform: NodeJS.Platform = process.platform,
): Promise<() => Promise<void>> {
  const path = await lockPath(directory, platform);
  const server = createServer((connection) => connection.destroy()).unref();
  try {
    // If the directory is deleted while it is open, no new one gets its inode, and with it this
    // lock.
    const descriptor = openSync(directory, "r");
    server.once("close", () => closeSync(descriptor));
    await once(server.listen(path), "listening").catch(async (error: unknown) => {
      const isLeftOver = !path.startsWith("\0") && !(await isServed(path));
      if (codeOf(error) !== "EADDRINUSE" || !isLeftOver) throw error;
      await unlink(path);
      await once(server.listen(path), "listening");
    });
  } catch (cause) {
    server.close();
    const held = codeOf(cause) === "EADDRINUSE";
    const why = held ? "is in use by another node" : `cannot be locked: ${messageOf(cause)}`;
    const advice = held ? ". Stop that node first, or choose another --data-dir." : "";
    throw new NodeError("unavailable", `the data directory ${directory} ${why}${advice}`, {
      cause,
    });
  }
  return () => new Promise((resolve) => server.close(() => resolve()));
}

/** Whether a node uses the data directory, even if it is still starting. */
export async function isDataDirectoryLocked(
  directory: string,
  platform: NodeJS.Platform = process.platform,
): Promise<boolean> {
  try {
    return await isServed(await lockPath(directory, platform));
  } catch {
    return false;
  }
}

async function lockPath(directory: string, platform: NodeJS.Platform): Promise<string> {
  if (platform !== "linux") return join(directory, "node.lock");
  const { dev, ino } = await stat(directory, { bigint: true });
  return `\0waggle-node-${dev}-${ino}`;
}
