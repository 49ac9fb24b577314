import { readlink, realpath, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { LINKS_IN_PATH_MAX } from "../limits.ts";
import { isEmptyFolder } from "../system/files.ts";
import { type Mount, mountAt, readMounts } from "../system/mount-table.ts";

/**
 * Network file systems. A call to one hangs while its server is unreachable, and blocks one of the
 * few threads of this process.
 */
const REMOTE_TYPE = /^(?:nfs\d?|cifs|smb3|ceph|9p|afs|lustre|fuse(?:\..*)?)$/;
/** In-memory file systems, which are empty after a reboot. */
const MEMORY_TYPE = /^(?:tmpfs|ramfs)$/;

/** Where the files of a path are. */
export interface DiskLocation {
  /** The path without symbolic links. */
  readonly realPath: string;
  /** Where its file system is mounted. */
  readonly mountPoint: string;
  /** Whether that file system is also mounted at `/`. */
  readonly isOnRootDisk: boolean;
  /**
   * Identifies the file system: stable across reboots, but different after reformatting. Absent if
   * it cannot be determined.
   */
  readonly identity?: string | undefined;
}

/** Inspects a machine's disks. Tests substitute their own. */
export interface DiskProbe {
  /** Empty on a system without `/proc`. */
  mounts(): Promise<readonly Mount[]>;
  /** When the folder was created. */
  readBirthTime(folder: string): Promise<string | undefined>;
}

/** The machine that this process runs on. */
export const localDiskProbe: DiskProbe = {
  mounts: () => Promise.resolve().then(readMounts),
  readBirthTime: async (folder) => {
    const stats = await stat(folder, { bigint: true }).catch(() => undefined);
    return stats === undefined || stats.birthtimeNs === 0n ? undefined : String(stats.birthtimeNs);
  },
};

/** The mount of a path, and whether the path contains files. */
export interface PathStatus extends DiskLocation {
  /** `unknown` if this process lacks permission, or the file system is remote. */
  readonly content: "files" | "empty" | "missing" | "unknown";
  /** All mount points of the machine. */
  readonly mountPoints: readonly string[];
}

/**
 * Finds the disk of a path, which need not exist. It needs no root, because every user may read the
 * mount table.
 */
export async function locate(machine: DiskProbe, path: string): Promise<PathStatus> {
  let mounts = await machine.mounts();
  const realPath = await followLinks(path, mounts);
  const content = isRemote(mounts, realPath) ? "unknown" : await probeContent(realPath);
  // Reading the content has triggered the automounter.
  if (mountAt(mounts, realPath)?.type === "autofs") mounts = await machine.mounts();
  const top = mountAt(mounts, realPath);
  // If the automounter's own entry is still on top, the system could not mount the disk.
  const mount = top?.type === "autofs" ? mountAt(mounts, dirname(top.directory)) : top;
  const { directory: mountPoint = "/", type = "" } = mount ?? {};
  const hasIdentity = !REMOTE_TYPE.test(type) && !MEMORY_TYPE.test(type);
  return {
    realPath,
    mountPoint,
    isOnRootDisk: mount?.device === mountAt(mounts, "/")?.device,
    identity: hasIdentity ? await machine.readBirthTime(mountPoint) : undefined,
    content,
    mountPoints: mounts.filter((each) => each.type !== "autofs").map(({ directory }) => directory),
  };
}

async function probeContent(path: string): Promise<PathStatus["content"]> {
  const isEmpty = await isEmptyFolder(path);
  if (typeof isEmpty === "boolean") return isEmpty ? "empty" : "files";
  return isEmpty ?? "unknown";
}

/** Whether a call for this path may hang. The path has no links. */
export function isRemote(mounts: readonly Mount[], path: string): boolean {
  return REMOTE_TYPE.test(mountAt(mounts, path)?.type ?? "");
}

/**
 * Resolves symlinks. Unlike `realpath`, also follows a dangling one, such as a link to a missing
 * disk.
 */
export async function followLinks(path: string, mounts: readonly Mount[]): Promise<string> {
  // One call is much cheaper than one for each name, but a link could lead it to a disk that hangs.
  const mayHang = mounts.some(({ type }) => REMOTE_TYPE.test(type));
  const found = mayHang ? undefined : await realpath(path).catch(() => undefined);
  return found ?? followByName(path, mounts);
}

async function followByName(path: string, mounts: readonly Mount[]): Promise<string> {
  const namesLeft = path.split("/");
  let reached = "/";
  let links = 0;
  for (let name = namesLeft.shift(); name !== undefined; name = namesLeft.shift()) {
    const next = join(reached, name);
    const mayFollow = links < LINKS_IN_PATH_MAX && !isRemote(mounts, next);
    const target = mayFollow ? await readlink(next).catch(() => undefined) : undefined;
    if (target === undefined) reached = next;
    else {
      links += 1;
      if (target.startsWith("/")) reached = "/";
      namesLeft.unshift(...target.split("/"));
    }
  }
  return reached;
}
