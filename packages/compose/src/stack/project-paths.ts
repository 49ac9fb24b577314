// Nodes do not have the files beside a Compose file. So a relative bind mount becomes a config, a
// bundle or a volume.
import type { Stats } from "node:fs";
import { basename, join, relative } from "node:path";
import type { MountJson } from "@waggle/client";
import type { Mount } from "../model/service.ts";
import type { ServiceContext } from "./context.ts";
import type { FileUse } from "./files.ts";
import { howToWrite } from "./folders/advice.ts";
import { choiceText } from "./folders/choices.ts";
import { EMPTY_FOLDERS_LABEL, FOLDERS_LABEL, SNAPSHOTS_LABEL } from "./folders/history.ts";
import {
  holdsNoFile,
  isInside,
  nameOfPath,
  pathWithin,
  displayPath,
  tryStat,
} from "./folders/paths.ts";
import { folderVolumeMount } from "./folders/volume-mounts.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { escapeTemplate } from "./text.ts";

/** Translates a relative bind mount. `undefined`: it becomes nothing. */
export async function projectMount(
  context: ServiceContext,
  mount: Mount,
  report: Diagnostics,
): Promise<MountJson | FileUse | undefined> {
  const { project, folders } = context;
  const { source = "" } = mount;
  const shown = displayPath(project, source);
  const storage = folders.storageOf(source);
  const stats = await tryStat(source);
  // Git does not store empty folders, so a fresh clone lacks them. Compose would create them.
  const needsFiles =
    storage.kind === "files" && storage.reason !== "guessed" && !folders.history.wasEmpty(source);
  if (stats === undefined && (needsFiles || mount.bind?.create_host_path === false)) {
    report.refuse(
      needsFiles && storage.reason === "earlier"
        ? `${shown} does not exist, but the stack has its files. Create it, or write ${choiceText(project, shown, "volume")}`
        : `${shown} does not exist. Create it, or correct the path`,
    );
    return undefined;
  }
  if (storage.kind === "volume") return folderVolumeMount(context, mount, storage, report);
  if (stats === undefined || stats.isDirectory()) return folderMount(context, mount, shown, report);
  if (folders.choiceOf(source) === "empty") {
    report.refuse(`${shown} is no folder, so it cannot start empty. Write \`volume\``);
  }
  if (stats.isFile()) {
    return fileMount(context, mount, { name: nameOfPath(project, source), shown, stats }, report);
  }
  report.refuse(
    `${shown} is neither a file nor a folder. Write the absolute path that it has on the nodes`,
  );
  return undefined;
}

/** The labels by which the next deployment knows what became of the folders of a service. */
export async function buildFolderLabels({
  project,
  folders,
  key,
}: ServiceContext): Promise<Record<string, string>> {
  const sent = new Set<string>();
  const empty = new Set<string>();
  for (const { path } of folders.uses.filter((use) => use.key === key)) {
    const stats = await tryStat(path);
    if (folders.storageOf(path).kind !== "files" || stats?.isDirectory() === false) continue;
    sent.add(displayPath(project, path));
    if (stats === undefined || (await holdsNoFile(path))) empty.add(displayPath(project, path));
  }
  const snapshots = folders.snapshotsOf(key);
  return {
    ...(snapshots.length > 0 && {
      [SNAPSHOTS_LABEL]: JSON.stringify(Object.fromEntries(snapshots)),
    }),
    ...(sent.size > 0 && { [FOLDERS_LABEL]: JSON.stringify([...sent].sort()) }),
    ...(empty.size > 0 && { [EMPTY_FOLDERS_LABEL]: JSON.stringify([...empty].sort()) }),
  };
}

async function folderMount(
  context: ServiceContext,
  mount: Mount,
  shown: string,
  report: Diagnostics,
): Promise<MountJson | undefined> {
  const { service, sources, folders, name, isProcess } = context;
  const { source = "", target = "" } = mount;
  const inner = (service.volumes ?? []).filter((other) => isInside(target, other.target ?? ""));
  // Such as `.:/app` with `/app/node_modules`, which lets a development server see each change. A
  // folder outside the build context cannot be in the image.
  if (
    !isProcess &&
    service.build !== undefined &&
    pathWithin(service.build.context, source) !== undefined &&
    folders.choiceOf(source) === undefined &&
    inner.some((other) => other.type === "volume" && other.source === undefined)
  ) {
    if (!folders.history.hasService(name) || folders.history.hasMountAt(name, target)) {
      report.notice(
        `${shown} seems to be mounted for development, and is left out. Tasks have the files of their image at ${target}`,
      );
    }
    return undefined;
  }
  const volumes = folders.volumes
    .filter(({ path, file }) => file === undefined && isInside(source, path))
    .map(({ path }) => relative(source, path));
  for (const other of inner) {
    const relativePath = pathWithin(target, other.target ?? "") ?? "";
    if (
      volumes.includes(relativePath) ||
      (await tryStat(join(source, relativePath))) !== undefined
    ) {
      continue;
    }
    // The Engine cannot create a mount point in a read-only bundle.
    if (await isFolderMount(context, other)) volumes.push(relativePath);
    else {
      report.refuse(
        `${shown} becomes read-only, so ${other.target} cannot be mounted inside of it. Create ${join(source, relativePath)}`,
      );
    }
  }
  const isWorkingFolder = isProcess && pathWithin(target, service.working_dir ?? "") !== undefined;
  const isMissing = (await tryStat(source)) === undefined;
  if (isMissing && folders.explainsGuess(mount)) {
    report.notice(`${shown} does not exist, so tasks get an empty folder until you create it`);
  } else if (!isWorkingFolder && mount.read_only !== true && folders.explainsGuess(mount)) {
    report.notice(
      `${shown} is sent to the nodes, and is read-only there. ${howToWrite(context, source)}`,
    );
  }
  const mounted = { volumes, keepsOwners: !isProcess, ...(isMissing && { isMissing }) };
  const Source = sources.add({ kind: "folder", name, path: source, mounted });
  return { Type: "bundle", Source, Target: escapeTemplate(target), ReadOnly: true };
}

/**
 * Whether the mount is known to be a folder. A host path, or a subpath of a volume, may be a file.
 */
async function isFolderMount({ folders }: ServiceContext, mount: Mount): Promise<boolean> {
  if (mount.type !== "bind") return mount.volume?.subpath === undefined;
  const use = folders.uses.find((each) => each.mount === mount);
  if (use === undefined || folders.history.fileVolumeOf(use.path) !== undefined) return false;
  return (await tryStat(use.path))?.isDirectory() ?? true;
}

async function fileMount(
  context: ServiceContext,
  mount: Mount,
  { name, shown, stats }: { name: string; shown: string; stats: Stats },
  report: Diagnostics,
): Promise<FileUse> {
  const { files, folders, service } = context;
  const { source = "", target, read_only: isReadOnly } = mount;
  // Sensitive files become secrets, because anyone who may list configs sees their content.
  const isPrivate = (stats.mode & 0o004) === 0;
  const kind =
    isPrivate || /^\.env\b|\.(?:env|key|cookie)$/.test(basename(source)) ? "secret" : "config";
  const [, UID = "0", GID = "0"] = /^(\d+)(?::(\d+))?$/.exec(service.user ?? "") ?? [];
  if ((isPrivate || isReadOnly !== true) && folders.explainsGuess(mount)) {
    const owner = isPrivate ? ` and belongs to user ${UID}` : "";
    const other =
      isPrivate && UID === "0"
        ? ". If another user reads it, set `user` to its number in quotes"
        : "";
    const advice = isReadOnly === true ? "" : `. ${howToWrite(context, source)}`;
    report.notice(`${shown} becomes a ${kind}, which is read-only${owner}${other}${advice}`);
  }
  // Without the bits for writing, which depend on the umask of each machine.
  const file = { Name: target, UID, GID, Mode: stats.mode & 0o555 };
  return { kind, name: await files.add(kind, { name, file: source }, report), file };
}
