import { SHORT_TEXT_MAX } from "../../core/limits.ts";
import type { Mount } from "../objects/mount.ts";
import { ONE_OFF_LABEL } from "../objects/one-off.ts";
import type { VolumeReplica } from "../objects/volume.ts";
import { localVolumesOf, type VolumeUser } from "./local-volumes.ts";

/** Host paths that tasks mount to access the system, not to store data. */
const SYSTEM_PATH =
  /^\/(?:(?:proc|sys|dev|run|var\/run|lib\/modules|var\/lib\/docker|tmp\/\.X11-unix)(?:\/.*)?|etc(?:\/(?:localtime|timezone|hosts|resolv\.conf))?|tmp|var|var\/log|.*\.sock(?:et)?|)$/;

/**
 * Service label: the read-only paths that count as its data because another service writes there,
 * as a JSON list.
 */
export const READ_PATHS_LABEL = "waggle.read-paths";

/** A host path in which one replica stores data. */
export interface HostPath {
  /** The name of its pin: `SERVICE.SLOT:PATH`. */
  readonly name: string;
  readonly path: string;
  readonly replica: VolumeReplica;
}

/** The host path behind a mount, if a task can keep data there. It may contain templates. */
export function dataPathOf(mount: Omit<Mount, "target">): string | undefined {
  const { o = "", device = "" } = mount.volume?.driver?.options ?? {};
  // With these options, a volume is another name for a host folder.
  const source = mount.type === "bind" ? mount.source : /\br?bind\b/.test(o) ? device : "";
  if (mount.readOnly || !source.startsWith("/")) return undefined;
  const path = `/${source
    .split("/")
    .filter((part) => part !== "" && part !== ".")
    .join("/")}`;
  return SYSTEM_PATH.test(path) ? undefined : path;
}

/** Whether a task can keep data in the mount: a writable volume, or such a host path. */
export function isDataMount(mount: Mount): boolean {
  return mount.type === "volume" ? !mount.readOnly : dataPathOf(mount) !== undefined;
}

/** Whether two paths are equal, or one contains the other. */
export function pathsOverlap(one: string, other: string): boolean {
  return `${one}/`.startsWith(`${other}/`) || `${other}/`.startsWith(`${one}/`);
}

/**
 * The host paths that can be pinned. Each replica has its own pins, because the same path is
 * another folder on each node. All tasks of a job count as one replica, and so do all that only
 * read a path. A one-off command counts as the first replica of its service.
 */
export function hostPathsOf({ spec, service, slot, jobIteration }: VolumeUser): HostPath[] {
  if (slot === 0) return [];
  const owner = service.labels[ONE_OFF_LABEL] ?? service.name;
  return (spec.container.mounts ?? []).flatMap((mount) => {
    const path = dataPathOf(mount.readOnly ? { ...mount, readOnly: false } : mount);
    if (path === undefined) return [];
    if (
      mount.readOnly &&
      service.labels[READ_PATHS_LABEL]?.includes(JSON.stringify(path)) !== true
    ) {
      return [];
    }
    const own = { service: owner, slot: jobIteration === undefined && !mount.readOnly ? slot : 1 };
    const name = `${own.service}.${own.slot}:${path}`;
    const replica = { ...own, target: mount.target };
    return name.length > SHORT_TEXT_MAX ? [] : [{ name, path, replica }];
  });
}

/**
 * Extracts the host path from a pin name of the form `SERVICE.SLOT:PATH`. Returns `undefined` for
 * the pin of a volume.
 */
export function pathOfPin(name: string): string | undefined {
  return /^[\w.-]+:(\/.*)$/s.exec(name)?.[1];
}

/** The names of all pins that the task can have: those of its volumes and of its paths. */
export function pinNamesOf(task: VolumeUser): readonly string[] {
  const volumes = localVolumesOf(task);
  if (task.spec.container.mounts === undefined) return volumes;
  return [...new Set([...volumes, ...hostPathsOf(task).map(({ name }) => name)])];
}
