import { open, readdir, readFile, rename, rm, stat } from "node:fs/promises";
import { dirname } from "node:path";
import type { Disk } from "../base/platform.ts";

export const systemDisk: Disk = {
  read: async (path, bytesMax = Infinity) => {
    if ((await stat(path)).size <= bytesMax) return readFile(path, "utf8");
    throw Object.assign(new Error(`it has more than ${bytesMax} bytes`), { code: "EFBIG" });
  },
  replace: async (path, text) => {
    const temporary = `${path}.new`;
    await using file = await open(temporary, "w", 0o600);
    // An existing file keeps its old mode.
    await file.chmod(0o600);
    await file.writeFile(text);
    await file.sync();
    await rename(temporary, path);
    await systemDisk.sync(dirname(path));
  },
  remove: (path) => rm(path, { recursive: true, force: true }),
  list: (folder) => readdir(folder),
  sync: async (folder) => {
    await using handle = await open(folder, "r");
    await handle.sync();
  },
  freeBytes: async (folder) => (await measure(folder)).freeBytes,
  totalBytes: async (folder) => (await measure(folder)).totalBytes,
};

async function measure(folder: string): Promise<{ freeBytes: number; totalBytes: number }> {
  // Client commands load this file, and must not load the agent.
  const { readDiskSpace } = await import("@waggle/swarm-agent/internal");
  return readDiskSpace(folder);
}
