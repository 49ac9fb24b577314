import { existsSync } from "node:fs";
import { access, constants, mkdir, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { assertSocketFree } from "../socket-path.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import { lockDataDirectory } from "./lock.ts";

/** Enough to need a new block on every file system. */
const PROBE_BYTES = 4_096;

/**
 * Creates the data directory if it does not exist, and locks it until the returned function is
 * called. With `isForGroup`, other users can enter a new folder of the socket.
 * @throws NodeError if another node uses the directory or the API's socket, or the directory is not
 *   writable.
 */
export async function openDataDirectory(
  directory: string,
  socketPath: string,
  { isForGroup = false } = {},
): Promise<() => Promise<void>> {
  await assertSocketFree(socketPath);
  await preparePath("data directory", directory, async () => {
    await makeDirectory(resolve(directory));
    await assertWritable(directory);
  });
  const socketDirectory = dirname(resolve(socketPath));
  await preparePath("socket", socketPath, () =>
    makeDirectory(socketDirectory, isForGroup ? 0o755 : 0o700),
  );
  return lockDataDirectory(directory);
}

async function preparePath(
  what: "data directory" | "socket",
  path: string,
  prepare: () => Promise<void>,
): Promise<void> {
  try {
    await prepare();
  } catch (cause) {
    const flag = what === "socket" ? "--socket" : "--data-dir";
    const advice = existsSync(join(path, "identity.json"))
      ? "Nothing was changed. Repair that, then start the node again."
      : `Choose another ${flag}.`;
    throw new NodeError(
      "unavailable",
      `the ${what} ${resolve(path)} cannot be used: ${reasonOf(cause)}. ${advice}`,
      { cause },
    );
  }
}

/** Creates missing parents too. Node's option `recursive` does not return for paths in /proc. */
async function makeDirectory(path: string, mode = 0o700): Promise<void> {
  try {
    await mkdir(path, { mode });
  } catch (error) {
    if (codeOf(error) === "EEXIST" && (await stat(path)).isDirectory()) return;
    const parent = dirname(path);
    const isParentMissing = codeOf(error) === "ENOENT" && !existsSync(parent);
    if (!isParentMissing || parent === path) throw error;
    await makeDirectory(parent, mode);
    await mkdir(path, { mode });
  }
}

/**
 * Checks that the directory is writable. A member of a swarm can continue with a full disk, but a
 * new node would fail at its first step.
 */
async function assertWritable(directory: string): Promise<void> {
  if (existsSync(join(directory, "identity.json"))) return access(directory, constants.W_OK);
  const probe = join(directory, "write-test");
  try {
    await writeFile(probe, Buffer.alloc(PROBE_BYTES));
  } finally {
    await rm(probe, { force: true });
  }
}

function reasonOf(error: unknown): string {
  switch (codeOf(error)) {
    case "EEXIST":
    case "ENOTDIR":
      return "it exists, but is not a directory";
    case "EACCES":
    case "EPERM":
      return `user ${process.getuid?.() ?? ""} has no permission to write there`;
    case "EROFS":
      return "its file system is read-only";
    case "ENOSPC":
    case "EDQUOT":
      return "the disk is full";
    case "ENOENT":
      return "nothing can be stored there";
    default:
      return messageOf(error);
  }
}
