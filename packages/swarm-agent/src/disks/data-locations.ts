import type { Mount, Task } from "@waggle/swarm-state";
import { dataPathOf, PIN_VOLUMES_LABEL } from "@waggle/swarm-state/internal";
import { expanderOf, type TemplateNode } from "../base/templates.ts";
import type { DataLocation } from "./known-disks.ts";

/** Desktops mount their further disks here, although the rest of `/run` belongs to the system. */
const REMOVABLE_DISKS = "/run/media/";

/**
 * The task's volume and bind mounts, with the templates in their sources expanded.
 * @throws ExecutorError `spec-unsupported`.
 */
export function dataMountsOf(task: Task, node: TemplateNode): Mount[] {
  const expand = (text: string): string =>
    text.includes("{{") ? expanderOf(task, node)(text) : text;
  return (task.spec.container.mounts ?? [])
    .filter(({ type, source }) => source !== "" && (type === "bind" || type === "volume"))
    .map((mount) => ({ ...mount, source: expand(mount.source) }));
}

/** The paths of the host that a task mounts. @throws ExecutorError `spec-unsupported`. */
export function hostLocationsOf(task: Task, node: TemplateNode): DataLocation[] {
  return dataMountsOf(task, node).flatMap((mount) => hostLocationOf(mount, task));
}

/**
 * The host path behind a mount. Read-only mounts count too: without the disk, a backup task would
 * back up an empty folder.
 */
export function hostLocationOf(mount: Omit<Mount, "target">, task?: Task): DataLocation[] {
  const isRemovable = mount.type === "bind" && mount.source.startsWith(REMOVABLE_DISKS);
  const path = isRemovable ? mount.source : dataPathOf({ ...mount, readOnly: false });
  return path === undefined ? [] : [{ name: path, path, mayBeEmpty: needsNoFiles(mount, task) }];
}

/** Whether the user has said that the task can do without the files of this mount. */
export function needsNoFiles({ volume }: Pick<Mount, "volume">, task: Task | undefined): boolean {
  return [volume?.labels, task?.service.labels].some(
    (labels) => labels?.[PIN_VOLUMES_LABEL] === "false",
  );
}
