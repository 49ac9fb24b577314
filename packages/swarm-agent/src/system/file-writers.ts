import { constants, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { systemCodeOf } from "../errors.ts";
import { unlessCodes } from "./files.ts";

const { O_RDWR, O_WRONLY } = constants;

/** A process has ended, or has closed the file. */
const GONE = ["ENOENT", "ESRCH"];
/** A line of `maps` with a shared mapping. A read-only one can become writable without an open. */
const SHARED_MAPPING = /^\S+ ...s \S+ \S+ (\d+)/gm;

/** Whether {@link listWritableInodes} works, which needs Linux 5.14. `fd` is any open file. */
export function canListWritableInodes(fd: number): boolean {
  return infoOf("self", String(fd)).inode !== undefined;
}

/**
 * The inode numbers of all files that a process of this machine has open for writing, or has mapped
 * as shared. They lack the device, because btrfs reports another one for a mapping.
 * @throws Error if it may not look into a process of a container.
 */
export function listWritableInodes(): Set<string> {
  const inodes = new Set<string>();
  const seen = new Set<string>();
  // A process can pass its files to a new child, and end. So look again for new processes.
  for (let round = 0; round < 3; round++) {
    for (const pid of readdirSync("/proc")) {
      if (!/^\d/.test(pid) || seen.has(pid)) continue;
      seen.add(pid);
      try {
        unlessCodes(GONE, () => addInodesOf(pid, inodes));
      } catch (error) {
        // Even root may not look into some processes of the system.
        if (systemCodeOf(error) !== "EACCES" || isInContainer(pid)) throw error;
      }
    }
  }
  return inodes;
}

/** Descriptors come first, because a program closes them after it has mapped their files. */
function addInodesOf(pid: string, inodes: Set<string>): void {
  for (const fd of readdirSync(`/proc/${pid}/fd`)) {
    // Most descriptors are sockets and pipes, which have no path.
    const target = unlessCodes(GONE, () => readlinkSync(`/proc/${pid}/fd/${fd}`, "latin1"));
    const { inode, isWritable } = target?.startsWith("/") === true ? infoOf(pid, fd) : {};
    if (inode !== undefined && isWritable === true) inodes.add(inode);
  }
  const maps = readFileSync(`/proc/${pid}/maps`, "latin1");
  for (const [, inode = ""] of maps.matchAll(SHARED_MAPPING)) inodes.add(inode);
}

function isInContainer(pid: string): boolean {
  const groups = unlessCodes(GONE, () => readFileSync(`/proc/${pid}/cgroup`, "latin1"));
  return /[\da-f]{64}/.test(groups ?? "");
}

/** `stat` would do too, but could hang on a file of NFS or FUSE. */
function infoOf(pid: string, fd: string): { inode?: string | undefined; isWritable?: boolean } {
  const info = unlessCodes(GONE, () => readFileSync(`/proc/${pid}/fdinfo/${fd}`, "latin1"));
  const [, flags = "0", inode] = /^flags:\s*(\d+).*^ino:\s*(\d+)/ms.exec(info ?? "") ?? [];
  return { inode, isWritable: (Number.parseInt(flags, 8) & (O_WRONLY | O_RDWR)) !== 0 };
}
