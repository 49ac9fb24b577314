import { failedSync, systemCode, type Vfs, type VfsFile } from "./vfs.ts";
import * as fs from "node:fs";
import { mkdir, open, readdir, rename, unlink } from "node:fs/promises";
import { lockDirectory } from "./lock.ts";

const MODES = { read: "r", update: "r+", create: "w+" } as const;

/** Creates the file system of this machine. */
export function createNodeVfs(): Vfs {
  return {
    makeDirectory: async (path) => {
      await mkdir(path, { recursive: true, mode: 0o700 });
    },
    list: (directory) => readdir(directory),
    open: openFile,
    rename,
    remove: unlink,
    syncDirectory,
    turn: () => new Promise((resolve) => setImmediate(resolve)),
    lock: lockDirectory,
  };
}

async function openFile(path: string, mode: "read" | "update" | "create"): Promise<VfsFile> {
  const descriptor = await settle<number>((done) => fs.open(path, MODES[mode], 0o600, done));
  const file = fileOf(path, descriptor);
  const flags = directFlags(process.platform);
  return flags === undefined ? file : withDirectWrites(file, descriptor, flags);
}

/**
 * Flags for durable writes that bypass the page cache. They need one call instead of two, and a
 * failed write leaves nothing in the cache. Undefined on platforms without such flags.
 */
export function directFlags(platform: NodeJS.Platform): number | undefined {
  const { O_RDWR, O_DIRECT, O_DSYNC } = fs.constants;
  return platform === "linux" ? O_RDWR | O_DIRECT | O_DSYNC : undefined;
}

/**
 * Uses a descriptor with these flags for durable writes, as long as the file system supports it.
 */
function withDirectWrites(file: VfsFile, descriptor: number, flags: number): VfsFile {
  let direct: number | undefined;
  let isRefused = false;
  const open = (): number | undefined => {
    try {
      // Opens the file by descriptor, because it may have been renamed.
      if (!isRefused) direct ??= fs.openSync(`/proc/self/fd/${descriptor}`, flags);
    } catch {
      // Fall back to the other descriptor, whatever the reason.
      isRefused = true;
    }
    return isRefused ? undefined : direct;
  };
  // File systems that need a different alignment report EINVAL: stop using direct writes.
  const refuse = (error: unknown): void => {
    if (systemCode(error) !== "EINVAL") throw error;
    isRefused = true;
  };
  return {
    ...file,
    writeDurably: async (data, position) => {
      const target = open();
      try {
        if (target !== undefined) return await write(target, data, position);
      } catch (error) {
        refuse(error);
      }
      return file.writeDurably(data, position);
    },
    writeDurablyNow: (data, position) => {
      const target = open();
      try {
        if (target !== undefined) return fs.writeSync(target, data, 0, data.byteLength, position);
      } catch (error) {
        refuse(error);
      }
      return file.writeDurablyNow?.(data, position) ?? 0;
    },
    close: async () => {
      if (direct !== undefined) await closeDescriptor(direct);
      await file.close();
    },
  };
}

function write(descriptor: number, data: Uint8Array, position: number): Promise<number> {
  return settle((done) => fs.write(descriptor, data, 0, data.byteLength, position, done));
}

// Wraps a file descriptor. It uses the callback API, which is a third faster per commit than
// promise-based file handles.
function fileOf(path: string, descriptor: number): VfsFile {
  const sync = (): Promise<void> => settle((done) => fs.fdatasync(descriptor, done));
  return {
    path,
    write: (data, position) => write(descriptor, data, position),
    read: (target, position) =>
      settle((done) => fs.read(descriptor, target, 0, target.byteLength, position, done)),
    sync,
    writeDurably: async (data, position) => {
      const written = await write(descriptor, data, position);
      await sync().catch(failedSync);
      return written;
    },
    writeDurablyNow: (data, position) => {
      const written = fs.writeSync(descriptor, data, 0, data.byteLength, position);
      try {
        fs.fdatasyncSync(descriptor);
      } catch (cause) {
        failedSync(cause);
      }
      return written;
    },
    size: async () => (await settle<fs.Stats>((done) => fs.fstat(descriptor, done))).size,
    truncate: (bytes) => settle((done) => fs.ftruncate(descriptor, bytes, done)),
    close: () => closeDescriptor(descriptor),
  };
}

function closeDescriptor(descriptor: number): Promise<void> {
  return settle((done) => fs.close(descriptor, done));
}

function settle<T = void>(
  start: (done: (error: Error | null, value?: T) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    start((error, value) => {
      if (error === null) resolve(value as T);
      else reject(error);
    });
  });
}

async function syncDirectory(directory: string): Promise<void> {
  // Windows neither needs nor supports syncing a directory.
  if (process.platform === "win32") return;
  await using handle = await open(directory, "r");
  try {
    await handle.sync();
  } catch (error) {
    if (systemCode(error) !== "EINVAL") throw error;
  }
}
