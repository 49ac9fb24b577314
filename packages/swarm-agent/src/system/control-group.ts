import { directoryOf, type Mount, readMounts } from "./mount-table.ts";

let groupMounts: readonly Mount[] = [];

/** The mounts of control groups. Read once, because the whole table grows with the containers. */
export function readGroupMounts(): readonly Mount[] {
  if (groupMounts.length === 0) {
    groupMounts = readMounts().filter(({ type }) => type.startsWith("cgroup"));
  }
  return groupMounts;
}

/**
 * The folder of a container's control group. That is named `ID`, or `docker-ID.scope` under
 * systemd. `undefined` if this process does not see it.
 * @param groups `/proc/PID/cgroup` of its process, which may be in a group below the container's.
 * @param controller Selects a hierarchy of version 1. Default: the hierarchy of version 2.
 */
export function findControlGroup(
  mounts: readonly Mount[],
  groups: string,
  containerId: string,
  controller?: string,
): string | undefined {
  const mount = mounts.find(({ type, options }) =>
    controller === undefined
      ? type === "cgroup2"
      : type === "cgroup" && options.includes(controller),
  );
  const line = controller === undefined ? "0:" : String.raw`\d+:[^:]*\b${controller}\b[^:]*`;
  const path = new RegExp(`^${line}:(.*?${containerId}[^/\n]*)`, "m").exec(groups)?.[1];
  if (mount === undefined || path === undefined) return undefined;
  const folder = directoryOf(mount, path);
  // A group that is not mounted here gives the root of the mount, which has other processes too.
  return folder.includes(containerId) ? folder : undefined;
}

/** Whether the controller is in a hierarchy of version 1. */
export function isVersion1(mounts: readonly Mount[], controller: string): boolean {
  return mounts.some(({ type, options }) => type === "cgroup" && options.includes(controller));
}
