import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { join } from "node:path";

/**
 * The memory of the machine, or the lowest limit of this process's control group and the groups
 * above it. Node reads only the group itself. `root` is the root of the file system.
 */
export function memoryBytes(root = "/"): number {
  // Without a limit, Node returns 0, `undefined` or a huge number, depending on its release.
  const limits = [totalmem(), process.constrainedMemory()];
  const groups = readKernelFile(root, "proc/self/cgroup");
  const version1 = /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(groups)?.[1];
  const names = (version1 ?? /^0::(.*)$/m.exec(groups)?.[1] ?? "").split("/");
  for (let depth = 1; depth <= names.length; depth++) {
    const mount = version1 === undefined ? "sys/fs/cgroup" : "sys/fs/cgroup/memory";
    const folder = join(root, mount, ...names.slice(0, depth));
    // Version 1 also reports the limits of groups that a container cannot see.
    const inherited = /^hierarchical_memory_limit (\d+)/m.exec(
      readKernelFile(folder, "memory.stat"),
    )?.[1];
    const texts = [
      inherited,
      readKernelFile(folder, "memory.max"),
      readKernelFile(folder, "memory.high"),
    ];
    limits.push(...texts.map(Number));
  }
  return Math.min(...limits.filter((bytes) => bytes > 0));
}

/**
 * The resident memory of this process. On Linux, that is without its program, which the kernel can
 * drop and read again.
 */
export function usedBytes(): number {
  const kibibytes = /^RssAnon:\s+(\d+)/m.exec(readKernelFile("/proc/self", "status"))?.[1];
  if (kibibytes !== undefined) return Number(kibibytes) * 1024;
  // Linux also needs a free file descriptor for this call, and throws without one.
  return process.platform === "linux" ? 0 : process.memoryUsage.rss();
}

/** Reads a kernel file. Empty if it cannot be read. */
export function readKernelFile(folder: string, name: string): string {
  try {
    return readFileSync(join(folder, name), "utf8");
  } catch {
    return "";
  }
}
