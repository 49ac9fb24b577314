import { constants } from "node:fs";
import { dirname, join } from "node:path";
import { isAccessible, readKernelFile } from "../../system/files.ts";
import { directoryOf, parseMounts } from "../../system/mount-table.ts";

/** What control groups can limit. */
export type LimitedResource = "memory" | "cpu" | "pids";

const RESOURCES: readonly LimitedResource[] = ["memory", "cpu", "pids"];

/**
 * The unit that systemd delegates for tasks, if there is one. systemd alone may write to the groups
 * of its slices.
 */
const DELEGATED_UNIT = "waggle-tasks.service";

/** A tree of control groups. Version 1 has a tree for each resource, version 2 has one for all. */
export interface CgroupHierarchy {
  readonly version: 1 | 2;
  readonly resources: readonly LimitedResource[];
  /** The group in which this node can create others. */
  readonly parent: string;
  /** Whether `parent` is a unit of systemd, which starts with a process in it. */
  readonly isDelegated?: boolean;
}

export interface HierarchySources {
  /** Default: `/proc/self/mountinfo`. */
  readonly mounts?: string;
  /** Default: `/proc/self/cgroup`. */
  readonly ownGroups?: string;
}

/**
 * Finds the control groups that this node can use. Changes nothing. With version 1, tasks get
 * groups below that of the node. With version 2, only groups without processes can limit others, so
 * they get groups in the delegated unit, or else next to that of the node.
 */
export async function findHierarchies(
  sources: HierarchySources = {},
): Promise<readonly CgroupHierarchy[]> {
  const mounts = parseMounts(await readKernelFile(sources.mounts ?? "/proc/self/mountinfo"));
  const own = await readKernelFile(sources.ownGroups ?? "/proc/self/cgroup");
  const found: CgroupHierarchy[] = [];
  for (const line of own.split("\n")) {
    const [, id = "", controllers = "", path = ""] = /^(\d+):([^:]*):(.+)$/.exec(line) ?? [];
    const names = controllers.split(",");
    const mount = mounts.find(({ type, options }) =>
      id === "0"
        ? type === "cgroup2"
        : type === "cgroup" && names.every((name) => options.includes(name)),
    );
    if (mount === undefined) continue;
    const directory = directoryOf(mount, path);
    const hierarchy =
      id === "0"
        ? await findUnified(mount.directory, directory)
        : await findSeparate(names, directory);
    if (hierarchy !== undefined && hierarchy.resources.length > 0) found.push(hierarchy);
  }
  return found;
}

async function findSeparate(
  controllers: readonly string[],
  parent: string,
): Promise<CgroupHierarchy | undefined> {
  const resources = RESOURCES.filter((name) => controllers.includes(name));
  return (await isWritable(parent)) ? { version: 1, resources, parent } : undefined;
}

/**
 * Looks for the next group above the node's own that has no processes. The root of the machine may
 * have some.
 */
async function findUnified(root: string, own: string): Promise<CgroupHierarchy | undefined> {
  for (let parent = own; ; parent = dirname(parent)) {
    const delegated = await asUnified(join(parent, DELEGATED_UNIT));
    if (delegated !== undefined) return { ...delegated, isDelegated: true };
    const isMachineRoot = parent === root && !(await isAccessible(join(parent, "cgroup.type")));
    const isFree =
      isMachineRoot || (await readKernelFile(join(parent, "cgroup.procs"))).trim() === "";
    const found = isFree ? await asUnified(parent) : undefined;
    if (found !== undefined) return found;
    if (parent === root || !parent.startsWith(root)) return undefined;
  }
}

async function asUnified(parent: string): Promise<CgroupHierarchy | undefined> {
  const files = ["cgroup.procs", "cgroup.subtree_control"].map((name) => join(parent, name));
  if (!(await Promise.all([parent, ...files].map(isWritable))).every(Boolean)) return undefined;
  const controllers = (await readKernelFile(join(parent, "cgroup.controllers"))).split(/\s+/);
  return { version: 2, resources: RESOURCES.filter((name) => controllers.includes(name)), parent };
}

function isWritable(path: string): Promise<boolean> {
  return isAccessible(path, constants.W_OK);
}
