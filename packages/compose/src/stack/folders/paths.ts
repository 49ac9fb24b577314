// The relative bind mounts of a project, and the names that follow from their paths.
import type { Stats } from "node:fs";
import { stat } from "node:fs/promises";
import { posix, relative, sep } from "node:path";
import type { Project } from "../../model/project.ts";
import type { Mount } from "../../model/service.ts";
import type { Path } from "../../tree.ts";
import { FILE_NAME_LENGTH_MAX } from "../limits.ts";
import { distinctName, serviceName } from "../text.ts";

/** A relative bind mount of a service. */
export interface Use {
  /** Such as `api`. */
  readonly key: string;
  /** Such as `shop_api`. */
  readonly service: string;
  readonly mount: Mount;
  /** Absolute. */
  readonly path: string;
}

/** All relative bind mounts of the project. */
export function usesOf(project: Project): Use[] {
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

/** Such as `./data` or `../shared`. */
export function shownPath({ directory }: Project, path: string): string {
  const way = relative(directory, path).replaceAll(sep, "/");
  return way === ".." || way.startsWith("../") ? way : `./${way}`;
}

/**
 * The name of the path's volume, config or secret. The volume of a folder that lies around older volumes has another name: it
 * gets those mounted inside of it. Under the plain name it could have files of its own there, which that would hide.
 */
export function nameOfPath(project: Project, path: string, isAround = false): string {
  const way = relative(project.directory, path).replaceAll(sep, "/");
  return distinctName(`${project.model.name}_${way}${isAround ? "/" : ""}`, FILE_NAME_LENGTH_MAX);
}

/** The name of the volume that has only this file. It differs from the volume of a folder that once had the same path. */
export function nameOfFileVolume(project: Project, path: string): string {
  const way = relative(project.directory, path).replaceAll(sep, "/");
  return distinctName(`${project.model.name}_${way}//file`, FILE_NAME_LENGTH_MAX);
}

/** The path from a folder to something in it, which is empty for the folder itself. */
export function pathWithin(folder: string, path: string): string | undefined {
  if (!path.startsWith("/")) return undefined;
  const way = posix.relative(folder, path);
  return way === ".." || way.startsWith("../") ? undefined : way;
}

/** Whether the path lies in the folder, and is not the folder itself. */
export function isInside(folder: string, path: string): boolean {
  return (pathWithin(folder, path) ?? "") !== "";
}

/** A path that this user may not look at counts as missing: only a container can have made it so. */
export function statOf(path: string): Promise<Stats | undefined> {
  return stat(path).catch(() => undefined);
}
