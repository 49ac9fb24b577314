import type { ContainerSpecJson, MountJson } from "@waggle/client";
import type { Volume } from "../model/project.ts";
import type { Mount } from "../model/service.ts";
import { parseBytes } from "../units.ts";
import { NOT_FOR_PROCESSES } from "./check-keys.ts";
import type { ServiceContext } from "./context.ts";
import type { FileUse } from "./files.ts";
import { isProjectPath, pathWithin } from "./folders/paths.ts";
import { innerMounts } from "./folders/volume-mounts.ts";
import { builtFolder } from "./images.ts";
import { projectMount } from "./project-paths.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { escapeTemplate, escapeTemplateValues, STACK_LABEL } from "./text.ts";
import { checkVolumesFrom } from "./volumes-from.ts";

/** The files that a task sees. */
export type TaskStorage = Pick<
  ContainerSpecJson,
  "Mounts" | "Secrets" | "Configs" | "Bundle" | "Dir"
>;

const DEPENDENCIES = /\/(?:node_modules|vendor|\.?venv|\.next|\.nuxt)\/?$/;

const RECURSION: Readonly<Record<string, MountJson["BindOptions"]>> = {
  disabled: { NonRecursive: true },
  writable: { ReadOnlyNonRecursive: true },
  readonly: { ReadOnlyForceRecursive: true },
};

/**
 * Translates `volumes`, `volumes_from`, `tmpfs`, `shm_size`, `secrets`, `configs` and
 * `working_dir`.
 */
export async function translateStorage(context: ServiceContext): Promise<TaskStorage> {
  const { service, report, files } = context;
  checkVolumesFrom(context);
  const items: (MountJson | FileUse | undefined)[] = [];
  for (const [index, mount] of (service.volumes ?? []).entries()) {
    items.push(await translateMount(context, mount, report.at("volumes", index)));
  }
  for (const [index, text] of (service.tmpfs ?? []).entries()) {
    items.push(tmpfsOf(context, text, report.at("tmpfs", index)));
  }
  for (const kind of ["secret", "config"] as const) {
    for (const [index, reference] of (service[`${kind}s`] ?? []).entries()) {
      items.push(await files.use(kind, reference, report.at(`${kind}s`, index), service.user));
    }
  }
  const uses = items.filter((item) => item !== undefined && "kind" in item);
  const mounts = items
    .filter((item): item is MountJson => item !== undefined && !("kind" in item))
    .filter((mount, _at, all) => !shieldsDependencies(context, mount, all));
  mounts.push(...(await innerMounts(context, mounts)));
  if (service.shm_size !== undefined && !mounts.some(({ Target }) => Target === "/dev/shm")) {
    mounts.push({
      Type: "tmpfs",
      Target: "/dev/shm",
      TmpfsOptions: { SizeBytes: Number(service.shm_size) },
    });
  }
  return {
    ...withWorkingFolder(context, mounts),
    Secrets: uses
      .filter(({ kind }) => kind === "secret")
      .map(({ name, file }) => ({ SecretID: "", SecretName: name, File: file })),
    Configs: uses
      .filter(({ kind }) => kind === "config")
      .map(({ name, file }) => ({ ConfigID: "", ConfigName: name, File: file })),
  };
}

/**
 * Whether an anonymous volume only shields the image's dependencies from a folder that is mounted
 * for development. If that folder is left out, the volume would keep the dependencies of the first
 * build for ever.
 */
function shieldsDependencies(
  { service }: ServiceContext,
  { Type, Source, Target = "" }: MountJson,
  mounts: readonly MountJson[],
): boolean {
  if (Type !== "volume" || Source !== undefined || !DEPENDENCIES.test(Target)) return false;
  return (service.volumes ?? []).some(
    ({ type, target = "" }) =>
      type === "bind" &&
      pathWithin(target, Target) !== undefined &&
      !mounts.some((other) => other.Target === escapeTemplate(target)),
  );
}

/**
 * Resolves a task's bundle and working directory. If a process works inside a mounted bundle, that
 * becomes its own bundle, which needs no mount and therefore no root.
 */
function withWorkingFolder(context: ServiceContext, mounts: readonly MountJson[]): TaskStorage {
  const { working_dir: dir = "" } = context.service;
  const built = builtFolder(context);
  for (const mount of context.isProcess ? mounts : []) {
    const Dir = mount.Type === "bundle" ? pathWithin(mount.Target ?? "", dir) : undefined;
    if (Dir !== undefined) {
      return { Mounts: mounts.filter((other) => other !== mount), Bundle: mount.Source, Dir };
    }
  }
  return { Mounts: mounts, Bundle: built, Dir: dirIn(built, dir) };
}

/**
 * Returns the working directory for a task. With a bundle, an absolute path refers to an image's
 * layout, so the bundle's root is used instead.
 */
export function dirIn(bundle: string | undefined, dir: string): string {
  return bundle !== undefined && dir.startsWith("/") ? "" : dir;
}

async function translateMount(
  context: ServiceContext,
  mount: Mount,
  report: Diagnostics,
): Promise<MountJson | FileUse | undefined> {
  const { type, source = "", target = "", read_only: ReadOnly } = mount;
  const common = { Target: escapeTemplate(target), ReadOnly };
  if (isProjectPath(context.project, mount, report.path)) {
    return projectMount(context, mount, report);
  }
  switch (type) {
    case "volume":
      return {
        ...common,
        ...volumeOf(context, mount, context.project.model.volumes?.[source], report),
      };
    case "bind":
      return { ...common, ...bindOf(mount, report) };
    case "tmpfs": {
      const { size, mode } = mount.tmpfs ?? {};
      return {
        ...common,
        Type: type,
        TmpfsOptions: mount.tmpfs && { SizeBytes: Number(size ?? 0), Mode: mode },
      };
    }
    case "image":
      if (context.isProcess) report.refuse(NOT_FOR_PROCESSES);
      return { ...common, Type: type, Source: escapeTemplate(source) };
    case "cluster":
    case "npipe":
      report.refuse(`mounts of type ${type} are not supported. Use a named volume or a bind mount`);
      return undefined;
  }
}

function volumeOf(
  { project, isProcess }: ServiceContext,
  mount: Mount,
  volume: Volume | undefined,
  report: Diagnostics,
): MountJson {
  if (isProcess) {
    report.refuse(
      "a process cannot have a volume. Mount an absolute path of the node, or use a container image",
    );
  }
  const { nocopy: NoCopy, subpath: Subpath, labels } = mount.volume ?? {};
  if (volume === undefined) {
    return {
      Type: "volume",
      VolumeOptions: mount.volume && {
        NoCopy,
        Subpath,
        Labels: escapeTemplateValues(labels ?? {}),
      },
    };
  }
  const { name, external: isExternal, driver, driver_opts: options } = volume;
  const own = {
    Labels: escapeTemplateValues({
      ...volume.labels,
      ...labels,
      [STACK_LABEL]: project.model.name,
    }),
    DriverConfig:
      (driver ?? options) === undefined
        ? undefined
        : { Name: driver, Options: escapeTemplateValues(options ?? {}) },
  };
  return {
    Type: "volume",
    Source: escapeTemplate(name),
    VolumeOptions: {
      NoCopy,
      Subpath,
      ...(isExternal === true ? { Labels: { "waggle.external": "true" } } : own),
    },
  };
}

function bindOf({ source = "", bind = {} }: Mount, report: Diagnostics): MountJson {
  if (!source.startsWith("/")) {
    report.refuse(
      `${source} is not a path of a Linux node. Write a relative path, or one that starts with /`,
    );
  }
  const options = {
    ...RECURSION[bind.recursive ?? ""],
    ...(bind.propagation !== undefined && { Propagation: bind.propagation }),
  };
  return {
    Type: "bind",
    Source: escapeTemplate(source),
    BindOptions: Object.keys(options).length === 0 ? undefined : options,
  };
}

/** Reads an item of `tmpfs`, such as `/run:size=10m,exec`. */
function tmpfsOf({ isProcess }: ServiceContext, text: string, report: Diagnostics): MountJson {
  const [target = "", options = ""] = text.split(":");
  let ReadOnly = false;
  const tmpfs: { SizeBytes?: number; Mode?: number; Options?: string[][] } = {};
  for (const option of options.split(",")) {
    const size = option.startsWith("size=") ? parseBytes(option.slice("size=".length)) : undefined;
    // Every tmpfs has these, unless an option says the opposite.
    if (["", "rw", "defaults", "noexec", "nosuid", "nodev", "relatime"].includes(option)) continue;
    if (option === "ro") ReadOnly = true;
    else if (size !== undefined) tmpfs.SizeBytes = size;
    else if (/^mode=[0-7]+$/.test(option)) {
      tmpfs.Mode = Number.parseInt(option.slice("mode=".length), 8);
    } else if (/^(?:exec|suid|dev|(?:no)?atime|(?:uid|gid|nr_inodes)=\d+)$/.test(option)) {
      (tmpfs.Options ??= []).push(option.split("="));
    } else {
      report.refuse(
        `the option ${option} is not supported. Use ro, size in bytes, mode, uid, gid, nr_inodes, exec, suid, dev or noatime`,
      );
    }
  }
  if (isProcess && tmpfs.Options !== undefined) {
    report.refuse(
      "the tmpfs of a process has only `ro`, `size` and `mode`. Remove the other options",
    );
  }
  return { Type: "tmpfs", Target: escapeTemplate(target), ReadOnly, TmpfsOptions: tmpfs };
}
