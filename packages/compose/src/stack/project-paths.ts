// Nodes do not have the files beside a Compose file. So a relative bind mount becomes a config, a bundle or a volume.
import type { Stats } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { basename, join, posix, relative, sep } from "node:path";
import type { Project } from "../model/project.ts";
import type { Mount } from "../model/service.ts";
import type { Path } from "../tree.ts";
import type { Context } from "./context.ts";
import type { FileUse } from "./files.ts";
import { FILE_NAME_LENGTH_MAX } from "./limits.ts";
import type { Report } from "./report.ts";
import { distinctName } from "./text.ts";

/** What a relative bind mount becomes. `undefined`: nothing. */
export type ProjectMount =
  | FileUse
  | { readonly kind: "bundle"; readonly placeholder: string }
  | { readonly kind: "volume"; readonly name: string }
  | undefined;

const DATA_NAME =
  /(?:data|\b(?:db|database|storage|state|volumes?|uploads?|downloads|media|logs?|cache|tmp|backups?|letsencrypt))$/i;

/**
 * The folders that the application evidently writes to. All services get the same volume for one, also those that only read.
 * Where possible the answer does not depend on its files, because `docker compose up` fills it between two deployments.
 */
export async function findDataFolders(project: Project): Promise<Set<string>> {
  const owner = (await statOf(project.directory))?.uid;
  const found = new Set<string>();
  for (const [key, { volumes = [] }] of Object.entries(project.model.services)) {
    for (const [index, mount] of volumes.entries()) {
      const { source = "" } = mount;
      // Whatever its name, the project itself is code.
      if (source === project.directory) continue;
      if (
        isProjectPath(project, mount, ["services", key, "volumes", index]) &&
        (await isData(mount, owner))
      )
        found.add(source);
    }
  }
  return found;
}

/** Whether a mount at this place of the model binds a relative path. */
export function isProjectPath(project: Project, { type }: Mount, path: Path): boolean {
  return type === "bind" && project.wasRelative([...path, "source"]);
}

async function isData(
  { source = "", target = "", read_only: isReadOnly }: Mount,
  owner: number | undefined,
): Promise<boolean> {
  const stats = await statOf(source);
  if (stats === undefined) return true;
  if (!stats.isDirectory() || isReadOnly === true) return false;
  // A folder that the Engine or a container made belongs to another user.
  if (stats.uid !== owner || /^\/var\/(?:lib|log)\//.test(target)) return true;
  const isSetup = /^\/(?:etc\/|docker-entrypoint)/.test(target) && !target.includes("letsencrypt");
  if (!isSetup && [source, target].some((path) => DATA_NAME.test(basename(path)))) return true;
  const names = await readdir(source).catch(() => []);
  return names.every((name) => /^\.(?:git)?(?:keep|ignore)$/.test(name));
}

/** Translates a relative bind mount. */
export async function projectMount(
  context: Context,
  mount: Mount,
  report: Report,
): Promise<ProjectMount> {
  const { project, dataFolders } = context;
  const { source = "" } = mount;
  const path = relative(project.directory, source).replaceAll(sep, "/");
  const shown = path.startsWith("../") ? path : `./${path}`;
  const name = distinctName(`${project.model.name}_${path}`, FILE_NAME_LENGTH_MAX);
  const stats = await statOf(source);
  if (stats === undefined && mount.bind?.create_host_path === false) {
    report.refuse(`${shown} does not exist. Create it, or correct the path`);
    return undefined;
  }
  if (dataFolders.has(source)) {
    report.notice(
      stats === undefined
        ? `${shown} does not exist, so it becomes the volume ${name}. If it should have files of yours, create it first`
        : `${shown} seems to be written to, so it becomes the volume ${name}, without the files of this machine. To send these instead, add \`:ro\``,
    );
    return { kind: "volume", name };
  }
  if (stats?.isDirectory() === true) return folderMount(context, mount, shown, report);
  if (stats?.isFile() === true) return fileMount(context, mount, { name, shown, stats }, report);
  report.refuse(
    `${shown} is neither a file nor a folder. Write the absolute path that it has on the nodes`,
  );
  return undefined;
}

async function folderMount(
  context: Context,
  mount: Mount,
  shown: string,
  report: Report,
): Promise<ProjectMount> {
  const { service, sources, name, isProcess } = context;
  const { source = "", target = "" } = mount;
  const inner = (service.volumes ?? []).filter((other) => pathWithin(target, other.target ?? ""));
  // Such as `.:/app` with `/app/node_modules`, which lets a development server see each change.
  if (
    !isProcess &&
    service.build !== undefined &&
    inner.some((other) => other.type === "volume" && other.source === undefined)
  ) {
    report.notice(
      `${shown} seems to be mounted for development, and is left out. Tasks have the files of their image at ${target}`,
    );
    return undefined;
  }
  for (const { target: other = "" } of inner) {
    const place = join(source, pathWithin(target, other) ?? "");
    if ((await statOf(place)) === undefined)
      report.refuse(
        `${shown} becomes read-only, so ${other} cannot be mounted inside of it. Create ${place}`,
      );
  }
  if (!isProcess || pathWithin(target, service.working_dir ?? "") === undefined)
    report.notice(
      `${shown} is sent to the nodes, and is read-only there. If the service writes to it, use a named volume`,
    );
  return { kind: "bundle", placeholder: sources.add({ kind: "folder", name, path: source }) };
}

async function fileMount(
  { files, service }: Context,
  { source = "", target, read_only: isReadOnly }: Mount,
  { name, shown, stats }: { name: string; shown: string; stats: Stats },
  report: Report,
): Promise<FileUse> {
  // Everybody who may list configs sees their content.
  const isPrivate = (stats.mode & 0o004) === 0;
  const kind = isPrivate || /^\.env\b|\.(?:env|key)$/.test(basename(source)) ? "secret" : "config";
  const [, UID = "0", GID = "0"] = /^(\d+)(?::(\d+))?$/.exec(service.user ?? "") ?? [];
  if (isPrivate || isReadOnly !== true)
    report.notice(
      `${shown} becomes a ${kind}, which is read-only${isPrivate ? ` and belongs to user ${UID}` : ""}`,
    );
  // Without the bits for writing, which depend on the umask of each machine.
  const file = { Name: target, UID, GID, Mode: stats.mode & 0o555 };
  return { kind, name: await files.add(kind, { name, file: source }, report), file };
}

/** The path from a folder of a task to something in it, which is empty for the folder itself. */
export function pathWithin(folder: string, path: string): string | undefined {
  if (!path.startsWith("/")) return undefined;
  const way = posix.relative(folder, path);
  return way === ".." || way.startsWith("../") ? undefined : way;
}

/** A path that this user may not look at counts as missing: only a container can have made it so. */
function statOf(path: string): Promise<Stats | undefined> {
  return stat(path).catch(() => undefined);
}
