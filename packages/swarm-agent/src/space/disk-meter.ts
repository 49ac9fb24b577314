import { join } from "node:path";
import type { DiskReport, DiskSpace, NodeDisk, Task, TemplateNode } from "@waggle/swarm-state";
import { orTimeout, singleFlight } from "@waggle/swarm-state/internal";
import { type AgentClock, createSystemClock } from "../clock.ts";
import { readRecords } from "../disks/disk-records.ts";
import { RECORDS_FOLDER } from "../disks/known-disks.ts";
import { type DiskProbe, localDiskProbe } from "../disks/locate.ts";
import { EngineClient } from "../docker/engine/client.ts";
import { systemCodeOf } from "../errors.ts";
import { DISK_SPACE_TIMEOUT_MS } from "../limits.ts";
import { type FileSystemStats, readDiskSpace } from "../system/disk-space.ts";
import { EngineFolders } from "./engine-folders.ts";
import {
  findDisks,
  type FoundDisk,
  mountPointsBelow,
  type WatchedPath,
  writablePathsOf,
  writableVolumesOf,
} from "./find-disks.ts";
import { listEngineUses, listTaskUses, type UsageItem } from "./usage-sources.ts";
import { DiskUsageScanner } from "./usage-scanner.ts";

/**
 * Measures the disks of a node. Both calls have a timeout, in case a disk or the Docker Engine
 * hangs.
 */
export interface DiskMeter {
  /** Returns the size and free space of each disk. Scans no folders, so it is cheap. */
  disks(): Promise<readonly NodeDisk[]>;
  /** Reports what uses the disk space. Scans all files. */
  report(): Promise<DiskReport>;
}

/** Options of {@link createDiskMeter}. */
export interface DiskMeterOptions {
  /** The data directories of the two executors. */
  readonly directories: { readonly docker: string; readonly process: string };
  /** The further folders of the node. */
  readonly ownUses: () => Promise<readonly UsageItem[]>;
  readonly engineSocket: () => string | undefined;
  readonly tasks: () => readonly Task[];
  readonly node: TemplateNode;
  readonly clock?: AgentClock;
  readonly machine?: Pick<DiskProbe, "mounts"> & { readonly readDiskSpace: typeof readDiskSpace };
}

/** Creates a meter for this machine. It does nothing between calls. */
export function createDiskMeter(options: DiskMeterOptions): DiskMeter {
  return new Meter({
    clock: createSystemClock(),
    machine: { ...localDiskProbe, readDiskSpace },
    ...options,
  });
}

/** `undefined` if this process cannot see the disk. */
type Reading = DiskSpace | "failed" | undefined;

class Meter implements DiskMeter {
  readonly #options: Required<DiskMeterOptions>;
  readonly #engineFolders: EngineFolders;
  readonly #counter: DiskUsageScanner;
  /** Pending reads by mount point, so that a hung disk is not queried twice. */
  readonly #reading = new Map<string, Promise<Reading>>();
  #engine: EngineClient | undefined;
  #searching: Promise<void> | undefined;
  #found: readonly FoundDisk[] = [];

  constructor(options: Required<DiskMeterOptions>) {
    this.#options = options;
    this.#engineFolders = new EngineFolders(options.clock);
    this.#counter = new DiskUsageScanner(options.clock, options.machine);
  }

  async disks(): Promise<readonly NodeDisk[]> {
    this.#searching ??= this.#search().finally(() => (this.#searching = undefined));
    await orTimeout(this.#options.clock, DISK_SPACE_TIMEOUT_MS, this.#searching);
    return (await Promise.all(this.#found.map((disk) => this.#measure(disk)))).flat();
  }

  async report(): Promise<DiskReport> {
    const { directories, node, ownUses, tasks } = this.#options;
    const disks = await this.disks();
    const counted = await this.#counter.count([
      async () => [...(await ownUses()), ...listTaskUses(tasks(), node, directories)],
      ...(this.#engine === undefined ? [] : listEngineUses(this.#engine, this.#engineFolders)),
    ]);
    return { disks, ...counted };
  }

  async #search(): Promise<void> {
    const { clock, directories, engineSocket, machine, node, tasks } = this.#options;
    const socket = engineSocket();
    if (socket !== undefined) this.#engine ??= new EngineClient(socket, clock);
    const mounts = await machine.mounts();
    if (this.#engine !== undefined) await this.#engineFolders.refresh(this.#engine, mounts);
    const ofTasks = writablePathsOf(tasks(), node);
    const written = new Set(writableVolumesOf(tasks(), node));
    // A link in the folder of a volume may lead to another disk.
    const records = await readRecords(join(directories.docker, RECORDS_FOLDER)).catch(() => []);
    const ofVolumes = [...records].flatMap(([name, { mountPoint }]) =>
      name.startsWith("/") ? [] : { path: mountPoint, isWritten: written.has(name) },
    );
    const paths: WatchedPath[] = [
      { path: directories.docker, isWritten: true },
      ...this.#engineFolders.all(mounts, written),
      ...ofVolumes,
      ...ofTasks.map((path) => ({ path, isWritten: true })),
      ...mountPointsBelow(ofTasks, mounts).map((path) => ({ path, isWritten: "maybe" as const })),
    ];
    this.#found = await findDisks(paths, mounts, this.#found);
  }

  /**
   * Measures a disk. Empty if this process cannot see it, as with an Engine in a virtual machine.
   */
  async #measure(disk: FoundDisk): Promise<NodeDisk[]> {
    const { mountPoint, isReadOnly } = disk;
    const reading = singleFlight(this.#reading, mountPoint, () => this.#read(disk));
    const diskSpace = await orTimeout(this.#options.clock, DISK_SPACE_TIMEOUT_MS, reading);
    if (diskSpace === undefined) return [];
    return [
      {
        mountPoint,
        ...(typeof diskSpace === "object" && { room: diskSpace }),
        ...(isReadOnly && { isReadOnly }),
      },
    ];
  }

  async #read({ paths, type }: FoundDisk): Promise<Reading> {
    let reading: Reading;
    for (const path of paths) {
      try {
        return toReported(await this.#options.machine.readDiskSpace(path, type));
      } catch (error) {
        if (!["ENOENT", "ENOTDIR", "EACCES", "EPERM"].includes(systemCodeOf(error) ?? "")) {
          reading = "failed";
        }
      }
    }
    return reading;
  }
}

/** Converts disk space to the reported form, since JSON cannot represent `Infinity`. */
function toReported({
  totalBytes,
  freeBytes,
  totalInodes,
  freeInodes,
}: FileSystemStats): DiskSpace {
  return {
    totalBytes,
    freeBytes: Math.min(freeBytes, totalBytes),
    totalInodes,
    freeInodes: Math.min(freeInodes, totalInodes),
  };
}
