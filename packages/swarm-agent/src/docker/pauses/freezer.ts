import { join } from "node:path";
import { findControlGroup, isVersion1 } from "../../system/control-group.ts";
import { readKernelFile } from "../../system/files.ts";
import { parseMounts } from "../../system/mount-table.ts";

const V1_FILE = "freezer.state";

/**
 * The file that freezes a container. `groups` is `/proc/PID/cgroup` of its process. Version 1 comes
 * first, as it does for the Engine.
 */
export async function findFreezer(
  groups: string,
  containerId: string,
  mountsFile = "/proc/self/mountinfo",
): Promise<string | undefined> {
  const mounts = parseMounts(await readKernelFile(mountsFile));
  const isV1 = isVersion1(mounts, "freezer");
  const group = findControlGroup(mounts, groups, containerId, isV1 ? "freezer" : undefined);
  return group && join(group, isV1 ? V1_FILE : "cgroup.freeze");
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
