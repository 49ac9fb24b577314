import { join } from "node:path";
import { readKernelFile } from "../../system/files.ts";
import { directoryOf, parseMounts } from "../../system/mount-table.ts";

const V1_FILE = "freezer.state";

/**
 * The file that freezes a container. `groups` is `/proc/PID/cgroup` of its process, which may be in
 * a group below the container's. That is named `ID`, or `docker-ID.scope` under systemd. Version 1
 * comes first, as it does for the Engine.
 */
export async function findFreezer(
  groups: string,
  containerId: string,
  mountsFile = "/proc/self/mountinfo",
): Promise<string | undefined> {
  const mounts = parseMounts(await readKernelFile(mountsFile));
  const v1 = mounts.find(({ type, options }) => type === "cgroup" && options.includes("freezer"));
  const mount = v1 ?? mounts.find(({ type }) => type === "cgroup2");
  const line = v1 ? String.raw`\d+:[^:]*\bfreezer\b[^:]*` : "0:";
  const path = new RegExp(`^${line}:(.*?${containerId}[^/\n]*)`, "m").exec(groups)?.[1];
  if (mount === undefined || path === undefined) return undefined;
  const file = join(directoryOf(mount, path), v1 ? V1_FILE : "cgroup.freeze");
  // A group that is not mounted here gives the root of the mount, which has other processes too.
  return file.includes(containerId) ? file : undefined;
}

/** The values that freeze and thaw a cgroup through this file. */
export function freezerValuesOf(file: string): {
  readonly FROZEN: string;
  readonly THAWED: string;
} {
  return file.endsWith(V1_FILE)
    ? { FROZEN: "FROZEN", THAWED: "THAWED" }
    : { FROZEN: "1", THAWED: "0" };
}

/** A group that is gone counts as thawed. */
export async function freezerState(file: string): Promise<"thawed" | "freezing" | "frozen"> {
  const word = (await readKernelFile(file)).trim();
  if (word === "" || word === freezerValuesOf(file).THAWED) return "thawed";
  const events = word === "1" ? await readKernelFile(join(file, "../cgroup.events")) : "";
  return word === "FROZEN" || events.includes("frozen 1") ? "frozen" : "freezing";
}
