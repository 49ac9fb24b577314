// The relative bind mounts of a project, and the names that follow from their paths.
import type { Stats } from "node:fs";
import { lstat, readdir, stat } from "node:fs/promises";
import { join, posix, relative, sep } from "node:path";
import type { Project } from "../../model/project.ts";
import type { Mount } from "../../model/service.ts";
import type { Path } from "../../tree.ts";
import { FILE_NAME_LENGTH_MAX } from "../limits.ts";
import { distinctName, serviceName } from "../text.ts";

const INACCESSIBLE = new Set(["ENOENT", "ENOTDIR", "ELOOP", "ENAMETOOLONG", "EACCES", "EPERM"]);

/** A relative bind mount of a service. */
export interface RelativeMount {
  /** The service's key, such as `api`. */
  readonly key: string;
  /** The service's name in the swarm, such as `shop_api`. */
  readonly service: string;
  readonly mount: Mount;
  /** The absolute source path. */
  readonly path: string;
}

/** All relative bind mounts of the project. */
export function relativeMountsOf(project: Project): RelativeMount[] {
  const { name, services } = project.model;
  return Object.entries(services).flatMap(([key, { volumes = [] }]) => {
    const service = serviceName(name, key);
    return volumes
      .filter((mount, index) => isProjectPath(project, mount, ["services", key, "volumes", index]))
      .map((mount) => ({ key, service, mount, path: mount.source ?? "" }));
  });
}

/** Whether a mount at this place of the model binds a relative path. */
export function isProjectPath(project: Project, { type }: Mount, path: Path): boolean {
  return type === "bind" && project.wasRelative([...path, "source"]);
}

/** Formats a path for messages, such as `./data` or `../shared`. */
export function displayPath({ directory }: Project, path: string): string {
  const relativePath = relative(directory, path).replaceAll(sep, "/");
  return relativePath === ".." || relativePath.startsWith("../")
    ? relativePath
    : `./${relativePath}`;
}

/**
 * The name of the path's volume, config or secret. A folder that encloses older volumes gets a
 * different name, because those are mounted inside it. A volume with the plain name might contain
 * files there, which the mounts would hide.
 */
export function nameOfPath(project: Project, path: string, isAround = false): string {
  const relativePath = relative(project.directory, path).replaceAll(sep, "/");
  return distinctName(
    `${project.model.name}_${relativePath}${isAround ? "/" : ""}`,
    FILE_NAME_LENGTH_MAX,
  );
}

/**
 * The name of the volume that has only this file. It differs from the volume of a folder that once
 * had the same path.
 */
export function nameOfFileVolume(project: Project, path: string): string {
  const relativePath = relative(project.directory, path).replaceAll(sep, "/");
  return distinctName(`${project.model.name}_${relativePath}//file`, FILE_NAME_LENGTH_MAX);
}

/** The path from a folder to something in it, which is empty for the folder itself. */
export function pathWithin(folder: string, path: string): string | undefined {
  if (!path.startsWith("/")) return undefined;
  const relativePath = posix.relative(folder, path);
  return relativePath === ".." || relativePath.startsWith("../") ? undefined : relativePath;
}

/** Whether the path lies in the folder, and is not the folder itself. */
export function isInside(folder: string, path: string): boolean {
  return (pathWithin(folder, path) ?? "") !== "";
}

/**
 * For `catch`: returns `undefined` if the path leads nowhere, or this user may not read it. Only a
 * container can have made it so. Other errors, such as those of a disk, say nothing about the path.
 */
export function ignoreInaccessible(error: unknown): undefined {
  if (!INACCESSIBLE.has((error as NodeJS.ErrnoException).code ?? "")) throw error;
}

/** Stats a path. An inaccessible path counts as missing. */
export function tryStat(path: string): Promise<Stats | undefined> {
  return stat(path).catch(ignoreInaccessible);
}

/** Stats an entry of a folder, or with an empty name the path itself. Follows only that link. */
export function statIn(path: string, name: string): Promise<Stats | undefined> {
  return name === "" ? tryStat(path) : lstat(join(path, name)).catch(ignoreInaccessible);
}

/**
 * Whether a folder has at most other folders in it. One that cannot be read may hold data, so it is
 * not recorded as empty.
 */
export async function holdsNoFile(folder: string): Promise<boolean> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(ignoreInaccessible);
  if (entries?.every((entry) => entry.isDirectory()) !== true) return false;
  for (const { name } of entries) if (!(await holdsNoFile(join(folder, name)))) return false;
  return true;
}
