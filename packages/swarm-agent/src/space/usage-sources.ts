import { join } from "node:path";
import type { DiskUse, Task, TemplateNode } from "@waggle/swarm-state";
import { executorFor, isReportedVolume, storeIdOf } from "@waggle/swarm-state/internal";
import { at, listAt, numberAt, textAt } from "../base/json.ts";
import type { EngineClient } from "../docker/engine/client.ts";
import { listContainers } from "../docker/engine/containers.ts";
import { type EngineVolume, listVolumes, parseVolumes } from "../docker/engine/volumes.ts";
import { MEASURE_MS_MAX } from "../docker/limits.ts";
import type { EngineFolders } from "./engine-folders.ts";
import { writablePathsOf } from "./find-disks.ts";

const SERVICE_LABEL = "com.docker.swarm.service.name";

/**
 * A consumer of disk space. Without `bytes`, its path is scanned. Items of the same kind and name
 * are summed.
 */
export interface UsageItem extends Omit<DiskUse, "mountPoint"> {
  readonly path: string;
}

/** Lists one category of disk space consumers. May take minutes, or fail. */
export type UsageSource = () => Promise<readonly UsageItem[]>;

/** The disk usage of tasks outside the Docker Engine. */
export function listTaskUses(
  tasks: readonly Task[],
  node: TemplateNode,
  directories: { readonly docker: string; readonly process: string },
): UsageItem[] {
  const processes = tasks.filter(({ spec }) => executorFor(spec.container.image) === "process");
  return [
    ...writablePathsOf(tasks, node).map((path) => ({ kind: "path", name: path, path })),
    ...processes.map(({ id, service }) => ({
      kind: "logs",
      name: service.name,
      path: join(directories.process, id),
    })),
    { kind: "bundles", path: join(directories.docker, "bundles") },
    { kind: "bundles", path: join(directories.process, "bundles.d") },
  ];
}

/** The disk usage of the Docker Engine, including containers that are not tasks. */
export function listEngineUses(
  engine: EngineClient,
  { root, images }: Pick<EngineFolders, "root" | "images">,
): UsageSource[] {
  if (root === undefined || images === undefined) {
    return [() => Promise.reject(new Error("the Docker Engine does not answer"))];
  }
  // Only root may enter the Engine's folders. The Engine counts volumes too, but not copies, and
  // all in one slow call.
  const isRoot = process.getuid?.() === 0;
  const types = ["image", "container", "build-cache", ...(isRoot ? [] : ["volume"])];
  const queryEngine: UsageSource = async () => {
    const path = `/system/df?type=${types.join("&type=")}`;
    const usage = await engine.call("GET", path, { timeoutMs: MEASURE_MS_MAX });
    const ownCache = listAt(usage, "BuildCache").filter((each) => at(each, "Shared") !== true);
    return [
      { kind: "images", path: images, bytes: numberAt(usage, "LayersSize") },
      ...ownCache.map((each) => ({
        kind: "build-cache",
        path: images,
        bytes: numberAt(each, "Size"),
      })),
      ...listAt(usage, "Containers").map((each) => ({
        kind: "containers",
        name: textAt(each, "Labels", SERVICE_LABEL) || undefined,
        path: images,
        bytes: Math.max(0, numberAt(each, "SizeRw")),
      })),
      ...(isRoot ? [] : toUses(parseVolumes(usage))),
    ];
  };
  const listLogs: UsageSource = async () =>
    (await listContainers(engine, {})).map(({ id, labels }) => ({
      kind: "logs",
      name: labels.get(SERVICE_LABEL),
      path: join(root, "containers", id),
    }));
  const listVolumeUses: UsageSource = async () => toUses(await listVolumes(engine));
  return isRoot ? [listLogs, listVolumeUses, queryEngine] : [listLogs, queryEngine];
}

/** Converts volumes to usage items. A volume that merely binds a host folder counts as a path. */
function toUses(volumes: readonly EngineVolume[]): UsageItem[] {
  return volumes.flatMap(({ name, mountpoint: path, options, bytes }) => {
    if (!path.startsWith("/") || /\br?bind\b/.test(options.get("o") ?? "")) return [];
    if (storeIdOf(name) !== undefined) return { kind: "copy", name, path, bytes };
    return { kind: isReportedVolume(name) ? "volume" : "other-volume", name, path, bytes };
  });
}
