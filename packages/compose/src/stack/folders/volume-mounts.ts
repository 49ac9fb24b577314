// The mounts of folders that are volumes, or lie in one.
import { posix, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { MountJson } from "@waggle/client";
import type { Mount } from "../../model/service.ts";
import type { ServiceContext } from "../context.ts";
import type { Diagnostics } from "../diagnostics.ts";
import { escapeTemplate, STACK_LABEL } from "../text.ts";
import type { FolderVolume } from "../translation.ts";
import { howToSend } from "./advice.ts";
import type { PathStorage } from "./folders.ts";
import { isInside, nameOfPath, pathWithin, displayPath, tryStat } from "./paths.ts";

/** Nodes create the subpath of a mount with this label if it is missing. */
const CREATE_SUBPATH_LABEL = "waggle.create-subpath";

/** Translates the mount of a path whose place is a volume. */
export async function folderVolumeMount(
  context: ServiceContext,
  mount: Mount,
  { volume, subpath, reason }: PathStorage & { kind: "volume" },
  report: Diagnostics,
): Promise<MountJson> {
  const { project, folders, isProcess } = context;
  const { source = "", target = "", read_only: ReadOnly } = mount;
  const shown = displayPath(project, source);
  const stats = await tryStat(source);
  const instead = howToSend(context, shown, stats);
  if (isProcess) {
    report.refuse(
      `${shown} holds data, and a process cannot have a volume. Mount an absolute path of the node, or use a container image${instead}`,
    );
  }
  const mounted = folders.history.mountsOf(volume.name, context.name);
  const isWhole = volume.path === source;
  if (!isWhole) {
    if (folders.choiceOf(source) === "empty") {
      report.refuse(`${shown} cannot start empty: it is a part of the volume of ${volume.shown}`);
    }
    if (!mounted.some(({ VolumeOptions: at }) => at?.Subpath === subpath)) {
      report.notice(
        `${shown} lies in ${volume.shown}, so it is a part of the volume ${volume.name}${instead}`,
      );
    }
  } else if (reason === "earlier" && mounted.length === 0) {
    report.notice(`${shown} stays the volume ${volume.name}${instead}`);
  } else if (folders.explainsGuess(mount)) {
    report.notice(
      `${shown} ${stats === undefined ? "does not exist" : "seems to be written to"}, so it becomes the volume ${volume.name}${instead}`,
    );
  }
  const common = { Target: escapeTemplate(target), ReadOnly };
  if (isWhole) return { ...common, ...(await wholeVolume(context, volume)) };
  // A file that the volume lacks must not become a folder.
  const creates = stats?.isDirectory() ?? true;
  const Labels = {
    [STACK_LABEL]: project.model.name,
    ...(creates && { [CREATE_SUBPATH_LABEL]: "true" }),
  };
  const VolumeOptions = { NoCopy: true, Subpath: subpath, Labels };
  return { ...common, Type: "volume", Source: volume.name, VolumeOptions };
}

/**
 * Mounts a whole volume. Without `NoCopy`, the Engine gives an empty volume the files and the owner
 * of the image's folder. A bind mount never gets those.
 */
async function wholeVolume(
  { project, folders }: ServiceContext,
  { name, path, file, isFilled }: FolderVolume,
): Promise<MountJson> {
  const Labels = { [STACK_LABEL]: project.model.name };
  if (file !== undefined) {
    return { Type: "volume", Source: name, VolumeOptions: { NoCopy: true, Subpath: file, Labels } };
  }
  const earlier = folders.history.mountsOf(name).find(({ VolumeOptions: at }) => !at?.Subpath);
  const isOwn =
    earlier === undefined
      ? isFilled && (await tryStat(path)) !== undefined
      : earlier.VolumeOptions?.NoCopy === true;
  return { Type: "volume", Source: name, VolumeOptions: { NoCopy: isOwn || undefined, Labels } };
}

/**
 * Returns the additional mounts for subfolders that have their own volumes. `mounts` are the
 * service's existing mounts.
 */
export async function innerMounts(
  context: ServiceContext,
  mounts: readonly MountJson[],
): Promise<MountJson[]> {
  const { project, folders, service, key } = context;
  const inner: MountJson[] = [];
  for (const { path, mount } of folders.uses.filter((use) => use.key === key)) {
    const { target = "", read_only: ReadOnly } = mount;
    if (!mounts.some(({ Target }) => Target === escapeTemplate(target))) continue;
    const report = context.report.at("volumes", service.volumes?.indexOf(mount) ?? 0);
    for (const volume of folders.volumes.filter((each) => isInside(path, each.path))) {
      const place = posix.join(target, relative(path, volume.path));
      const isCovered = service.volumes?.some(
        ({ target: other = "" }) =>
          isInside(target, other) && pathWithin(other, place) !== undefined,
      );
      if (isCovered === true) continue;
      const why = whyNotMountable(context, path, volume, [...mounts, ...inner]);
      if (why === undefined) {
        inner.push({
          Target: escapeTemplate(place),
          ReadOnly,
          ...(await wholeVolume(context, volume)),
        });
      }
      const { history } = folders;
      const isMounted = history.mountsOf(volume.name, context.name).length > 0;
      const subject = `${volume.shown} lies within ${displayPath(project, path)}`;
      if (why === undefined) {
        if (isMounted) continue;
        report.notice(
          `${subject}, so its volume ${volume.name} is mounted at ${place}, and the service runs on the node of that volume`,
        );
      } else if (
        history.mountsOf(volume.name).length === 0 ||
        !history.hasMountAt(context.name, target)
      ) {
        const text = `${subject}, but ${place} does not show the files of its volume ${volume.name}: ${why}`;
        // A process mounts its project to run it. A container may be there to copy the data.
        if (!context.isProcess) {
          report.hazard(
            "files-left-behind",
            `${text}. If the service needs them, mount ${volume.shown} itself`,
          );
        } else if (volume.isNew || !history.hasService(context.name)) report.notice(text);
      }
    }
  }
  return inner;
}

/** Why the service cannot have this volume inside of the folder. */
function whyNotMountable(
  { project, folders, service, name, isProcess }: ServiceContext,
  folder: string,
  volume: FolderVolume,
  mounts: readonly MountJson[],
): string | undefined {
  const { history, uses } = folders;
  const outer = folders.storageOf(folder);
  if (outer.kind === "volume" && outer.volume.name === nameOfPath(project, outer.volume.path)) {
    return "an earlier deployment gave each of the two folders a volume, and both are kept";
  }
  if (isProcess) return "a process cannot have a volume";
  if (history.mountsOf(volume.name, name).length > 0) return undefined;
  if (service.deploy?.mode?.startsWith("global") === true) {
    return "a global service also runs on other nodes";
  }
  const { placement } = service.deploy ?? {};
  const users = uses.filter(({ path }) => path === volume.path);
  const placements = users.map(({ key }) => project.model.services[key]?.deploy?.placement);
  if (placement !== undefined && !placements.some((other) => isDeepStrictEqual(other, placement))) {
    return "the service has another `deploy.placement` than the users of that volume";
  }
  const names = [volume.name, ...mounts.map(({ Source = "" }) => Source)];
  const nodes = new Set(names.flatMap((each) => history.nodeOf(each) ?? []));
  return nodes.size > 1 ? "the other volumes of the service are on another node" : undefined;
}
