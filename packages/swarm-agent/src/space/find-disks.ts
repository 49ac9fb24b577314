import type { Task, TemplateNode } from "@waggle/swarm-state";
import { dataPathOf } from "@waggle/swarm-state/internal";
import { followLinks } from "../disks/locate.ts";
import { dataMountsOf } from "../disks/data-locations.ts";
import { isWithin, type Mount, mountAt, readOnlyCause } from "../system/mount-table.ts";

/** File system types that are mounted inside data folders but store no data of their own. */
const WITHOUT_DATA = /^(?:overlay|autofs|nsfs|proc|sysfs|devtmpfs|cgroup2?)$/;

/** These file systems can never be written. */
const IMAGE_TYPE = /^(?:squashfs|erofs|iso9660|cramfs)$/;

/** A file system, with the resolved paths that are on it. */
export interface FoundDisk {
  readonly mountPoint: string;
  readonly type: string | undefined;
  readonly paths: string[];
  /** Whether one of these paths should be writable, and is not. */
  isReadOnly: boolean;
}

/** A path whose disk the node watches. */
export interface WatchedPath {
  readonly path: string;
  /** Whether the node or a task writes there. `maybe` is for a mount below such a path. */
  readonly isWritten: boolean | "maybe";
}

/**
 * The paths of the host to which tasks may write. Ended tasks count too, because a full disk ends
 * tasks.
 */
export function writablePathsOf(tasks: readonly Task[], node: TemplateNode): string[] {
  return [...new Set(allDataMounts(tasks, node).flatMap((mount) => dataPathOf(mount) ?? []))];
}

/** The names of the volumes to which tasks may write. */
export function writableVolumesOf(tasks: readonly Task[], node: TemplateNode): string[] {
  return allDataMounts(tasks, node)
    .filter(({ type, readOnly }) => type === "volume" && !readOnly)
    .filter(({ volume }) => volume?.driver?.options["o"]?.split(",").includes("ro") !== true)
    .map(({ source }) => source);
}

function allDataMounts(tasks: readonly Task[], node: TemplateNode) {
  return tasks.flatMap((task) => {
    try {
      return dataMountsOf(task, node);
    } catch {
      // A task with a wrong template never runs.
      return [];
    }
  });
}

/** The mount points in these folders. A task that mounts the folder gets them too. */
export function mountPointsBelow(folders: readonly string[], mounts: readonly Mount[]): string[] {
  return mounts
    .filter(({ type }) => !WITHOUT_DATA.test(type))
    .map(({ directory }) => directory)
    .filter((directory) => folders.some((folder) => isWithin(directory, folder)));
}

/**
 * The file systems of these paths, each once, except those that are meant to be read-only. It
 * touches no remote one.
 * @param earlier The last result. A path in it was writable once.
 */
export async function findDisks(
  watched: readonly WatchedPath[],
  mounts: readonly Mount[],
  earlier: readonly FoundDisk[],
): Promise<FoundDisk[]> {
  const disks = new Map<string | undefined, FoundDisk>();
  const known = new Set(earlier.flatMap(({ paths }) => paths));
  const realPaths = new Map<string, string>();
  for (const { path, isWritten } of watched) {
    const realPath = realPaths.get(path) ?? (await followLinks(path, mounts));
    realPaths.set(path, realPath);
    const mount = mountAt(mounts, realPath);
    const cause = readOnlyCause(mounts, realPath);
    const needsWrites =
      isWritten === "maybe" ? cause === "failed" || known.has(realPath) : isWritten;
    if ((cause !== undefined && !needsWrites) || IMAGE_TYPE.test(mount?.type ?? "")) continue;
    const mountPoint = mountPointOf(realPath, mounts) ?? realPath;
    const disk: FoundDisk = disks.get(mount?.device) ?? {
      mountPoint,
      type: mount?.type,
      paths: [],
      isReadOnly: false,
    };
    if (!disk.paths.includes(realPath)) disk.paths.push(realPath);
    disk.isReadOnly ||= cause !== undefined;
    disks.set(mount?.device, disk);
  }
  return [...disks.values()];
}

/**
 * Where the file system of a path was first mounted as a whole. That name stays while bind mounts
 * come and go.
 */
export function mountPointOf(realPath: string, mounts: readonly Mount[]): string | undefined {
  const device = mountAt(mounts, realPath)?.device;
  const same = mounts.filter((mount) => mount.device === device);
  return (same.find(({ root }) => root === "/") ?? same[0])?.directory;
}
