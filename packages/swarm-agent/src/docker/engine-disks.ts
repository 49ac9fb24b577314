import { dirname, join } from "node:path";
import { type Mount, type Task, TaskAccessError } from "@waggle/swarm-state";
import type { TemplateNode } from "../base/templates.ts";
import type { KnownDisks } from "../disks/known-disks.ts";
import { dataMountsOf, hostLocationOf, needsNoFiles } from "../disks/data-locations.ts";
import { textOf } from "../errors.ts";
import { isEmptyFolder } from "../system/files.ts";
import { isWithin } from "../system/mount-table.ts";
import type { EngineClient } from "./engine/client.ts";
import { isEngineUnreachable, toStepError } from "./engine/errors.ts";
import { readEngineInfo } from "./engine/info.ts";
import { type EngineVolume, inspectVolume } from "./engine/volumes.ts";
import type { EngineWatch } from "./engine/watch.ts";

interface Dependencies {
  readonly engine: EngineClient;
  readonly watch: Pick<EngineWatch, "info">;
  readonly node: TemplateNode;
  readonly known: KnownDisks;
}

type DataMount = Omit<Mount, "target">;

/**
 * Finds the folders behind the volumes and mounts of containers, and checks that their disks are
 * mounted.
 */
export class EngineDisks {
  readonly known: KnownDisks;
  readonly #deps: Dependencies;

  constructor(deps: Dependencies) {
    this.#deps = deps;
    this.known = deps.known;
  }

  /** As `Executor.missingDiskOf`. @throws ExecutorError */
  async missingDiskOf(task: Task, signal: AbortSignal): Promise<string | undefined> {
    const kept = task.status.volumes ?? task.keptVolumes ?? [];
    const mounts = [
      ...dataMountsOf(task, this.#deps.node),
      ...kept.map(({ name }) => mountOf(name)),
    ];
    try {
      for (const mount of mounts) {
        const missing = await this.#findMissing(mount, task, signal);
        if (missing !== undefined) return missing;
      }
      return undefined;
    } catch (error) {
      throw toStepError(error, "start-failed", "looking for the disks of its data failed: ");
    }
  }

  /** Whether the disk of a path or a volume is missing. @throws EngineError */
  async isMissing(place: string): Promise<boolean> {
    if ((await this.known.mountPointOf(place)) === undefined) return false;
    return (await this.#findMissing(mountOf(place))) !== undefined;
  }

  /**
   * Checks that the volume's disk is mounted, so that no copy uses the bare mount point.
   * @throws TaskAccessError `failed` if the volume's disk is missing.
   */
  async requireDiskOf(volumeName: string): Promise<void> {
    const missing = await this.#findMissing(mountOf(volumeName)).catch((cause: unknown) => {
      throw new TaskAccessError(
        isEngineUnreachable(cause) ? "unavailable" : "failed",
        textOf(cause),
        {
          cause,
        },
      );
    });
    if (missing !== undefined) throw new TaskAccessError("failed", missing);
  }

  forgetVolume(name: string): Promise<void> {
    return this.known.forget(name);
  }

  async #findMissing(
    mount: DataMount,
    task?: Task,
    signal?: AbortSignal,
  ): Promise<string | undefined> {
    if (!this.known.isEnabled) return undefined;
    if (mount.type === "bind") return this.known.findMissing(hostLocationOf(mount, task));
    const { source: name } = mount;
    const volume = await inspectVolume(this.#deps.engine, name, signal);
    // The Engine ignores the options of a mount if the volume exists.
    const hostPlaces = hostLocationOf(
      volume === undefined ? mount : withOptionsOf(volume, mount),
      task,
    );
    if (hostPlaces.length > 0) return this.known.findMissing(hostPlaces);
    // The Engine mounts non-local volumes itself, and only while a container runs.
    if (volume !== undefined && !volume.isLocal) return undefined;
    const path = volume?.mountpoint ?? (await this.#futureFolderOf(name, signal));
    const allVolumes = dirname(dirname(path));
    const missing = await this.known.findMissing([{ name: allVolumes, path: allVolumes }]);
    if (missing !== undefined) return missing;
    if (volume === undefined) {
      const mountPoint = await this.known.mountPointOf(name);
      if (mountPoint === undefined) return undefined;
      // The Engine reads its volumes only when it starts.
      if ((await isEmptyFolder(path)) === false) {
        return `the disk at ${mountPoint} is back with volume ${name}, but the Docker Engine has started without it. Restart the Engine`;
      }
      // The volume had a disk of its own, and somebody has deleted the volume.
      if (!isWithin(allVolumes, mountPoint)) await this.known.forget(name);
    }
    return this.known.findMissing([{ name, path, mayBeEmpty: needsNoFiles(mount, task) }]);
  }

  async #futureFolderOf(name: string, signal = new AbortController().signal): Promise<string> {
    const { engine, watch } = this.#deps;
    const { rootFolder } = watch.info() ?? (await readEngineInfo(engine, signal));
    return join("/", rootFolder, "volumes", name, "_data");
  }
}

function mountOf(place: string): DataMount {
  return { type: place.startsWith("/") ? "bind" : "volume", source: place, readOnly: false };
}

function withOptionsOf(volume: EngineVolume, mount: DataMount): DataMount {
  const options = {
    o: volume.options.get("o") ?? "",
    device: volume.options.get("device") ?? "",
  };
  return { ...mount, volume: { ...mount.volume, driver: { name: "local", options } } };
}
