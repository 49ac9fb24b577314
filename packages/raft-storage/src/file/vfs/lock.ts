import { readFile, stat, unlink, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { RaftStoreError } from "../../errors.ts";
import { systemCode } from "./vfs.ts";

const LOCK_FILE = "LOCK";
const LOCK_FILE_BYTES_MAX = 256;
const ATTEMPTS_MAX = 3;

/**
 * Locks a directory for this process. On Linux, the lock is a socket in the abstract namespace,
 * named after the directory's device and inode; the kernel removes it when the process ends. The
 * lock file names the process. On other systems, the file itself is the lock, and is taken over if
 * its process (pid and start time) no longer runs.
 */
export async function lockDirectory(directory: string): Promise<() => Promise<void>> {
  const socket = process.platform === "linux" ? await holdSocket(directory) : undefined;
  const file = join(directory, LOCK_FILE);
  try {
    await takeFile(file, directory);
  } catch (error) {
    await closeSocket(socket);
    throw error;
  }
  return async () => {
    await unlink(file).catch(() => undefined);
    await closeSocket(socket);
  };
}

async function holdSocket(directory: string): Promise<Server> {
  const { dev, ino } = await stat(directory, { bigint: true });
  const server = createServer((connection) => connection.destroy());
  await new Promise<void>((resolve, reject) => {
    server.once("error", (cause) => {
      reject(
        systemCode(cause) === "EADDRINUSE"
          ? locked(directory, "a running process", cause)
          : new RaftStoreError("failed", "could not lock the directory", {
              file: directory,
              cause,
            }),
      );
    });
    server.listen(`\0waggle-raft-storage-${dev}-${ino}`, resolve);
  });
  server.unref();
  return server;
}

function closeSocket(server: Server | undefined): Promise<void> {
  return new Promise((resolve) => {
    if (server === undefined) resolve();
    else server.close(() => resolve());
  });
}

async function takeFile(file: string, directory: string): Promise<void> {
  const own = `${process.pid} ${await readProcessStartTime(process.pid)}\n`;
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    try {
      await writeFile(file, own, { flag: "wx", mode: 0o600 });
      return;
    } catch (error) {
      if (systemCode(error) !== "EEXIST") throw error;
    }
    const holder = await readHolder(file);
    if (holder !== undefined && (await isAlive(holder))) {
      throw locked(directory, `process ${holder.pid}`);
    }
    await unlink(file).catch((error: unknown) => {
      if (systemCode(error) !== "ENOENT") throw error;
    });
  }
  throw locked(directory, "another process that started at the same time");
}

interface Holder {
  readonly pid: number;
  readonly start: string;
}

async function readHolder(file: string): Promise<Holder | undefined> {
  const text = await readFile(file, "utf8").catch(() => "");
  if (text.length > LOCK_FILE_BYTES_MAX) return undefined;
  const [pid, start] = text.trim().split(" ");
  const number = Number(pid);
  if (!Number.isSafeInteger(number) || number <= 0 || start === undefined) return undefined;
  return { pid: number, start };
}

async function isAlive(holder: Holder): Promise<boolean> {
  // On Linux, the socket already prevents a second lock in this process, so an entry with our own
  // pid is outdated.
  if (holder.pid === process.pid && process.platform === "linux") return false;
  try {
    process.kill(holder.pid, 0);
  } catch (error) {
    return systemCode(error) === "EPERM";
  }
  return (await readProcessStartTime(holder.pid)) === holder.start;
}

// Field 22 of /proc/<pid>/stat: start time of the process in ticks since boot. Detects a reused
// pid.
async function readProcessStartTime(pid: number): Promise<string> {
  const text = await readFile(`/proc/${pid}/stat`, "utf8").catch(() => "");
  return text.slice(text.lastIndexOf(")") + 2).split(" ")[19] ?? "unknown";
}

function locked(directory: string, holder: string, cause?: unknown): RaftStoreError {
  return new RaftStoreError("locked", `${directory} is in use by ${holder}`, {
    file: directory,
    cause,
  });
}
