// SELinux labels for mounts. A container may use only files labelled for it. The Engine labels
// volumes automatically, but not host paths.
import { createHash } from "node:crypto";
import type { Mount, Task } from "@waggle/swarm-state";
import { isAccessible } from "../../system/files.ts";
import { RELABEL_LABEL } from "../labels.ts";

/**
 * By the target of a bind mount: whether the Engine labels its files for all containers (`z`), or
 * for this one (`Z`).
 */
export type Relabels = ReadonlyMap<string, "z" | "Z">;

/** Half of the categories in an SELinux policy. A level consists of two categories. */
const CATEGORIES = 512;

/** The mounts of a task that need a label, if the Engine uses SELinux. */
export async function findRelabels({
  spec: { container },
  newPaths = [],
}: Task): Promise<Relabels> {
  // The Engine creates a missing path that it is asked to label. So label only new or existing
  // paths: any other must fail to mount, since its data may be on another node.
  const mayBind = async (path: string): Promise<boolean> =>
    newPaths.includes(path) || isAccessible(path);
  const relabels = new Map<string, "z" | "Z">();
  for (const { type, source, target } of container.mounts ?? []) {
    const asked = container.labels[`${RELABEL_LABEL}${target}`];
    // Bundles share files through hard links, so they need the shared label.
    if (type === "bundle") relabels.set(target, "z");
    else if (type === "bind" && (asked === "z" || asked === "Z") && (await mayBind(source))) {
      relabels.set(target, asked);
    }
  }
  return relabels;
}

/**
 * The SELinux level options of a task. Tasks with the same private paths get the same level, unless
 * their spec sets one. The Engine would pick a new level per container, so a new task would lock
 * the running one out of those files.
 */
export function levelOptionsOf({ spec: { container } }: Task, relabels?: Relabels): string[] {
  const { disable = false, level = "" } = container.privileges?.seLinux ?? {};
  const isPrivate = ({ target }: Mount): boolean => relabels?.get(target) === "Z";
  const paths = (container.mounts ?? []).filter(isPrivate).map(({ source }) => source);
  if (paths.length === 0 || container.privileged === true || disable || level !== "") return [];
  const hash = createHash("sha256").update(paths.sort().join("\0")).digest();
  const [low, high] = [hash.readUInt16BE(0) % CATEGORIES, hash.readUInt16BE(2) % CATEGORIES];
  return [`label=level:s0:c${low},c${CATEGORIES + high}`];
}
