// Detects missing data disks. The mount point of a missing disk is an ordinary folder, and a
// database would start empty in it. Nothing in that folder shows the loss, since it may have stray
// files or an old copy. So the node remembers which mount had the data.
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  createConcurrencyLimiter,
  type PeriodicWork,
  runPeriodically,
} from "@waggle/swarm-state/internal";
import { logFailure } from "../base/log-failure.ts";
import type { AgentClock } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import { isEmptyFolder } from "../system/files.ts";
import { type DiskRecord, readRecords, recordFileOf, writeRecord } from "./disk-records.ts";
import { locate, type DiskProbe, type PathStatus, localDiskProbe } from "./locate.ts";
import { lossAbove, lossOf } from "./disk-loss.ts";

/** Interval between checks whether an empty folder on a data disk now contains files. */
export const EMPTY_FOLDERS_CHECK_MS = 10_000;

/** The folder of the disk records. The dot avoids a clash with the task folders beside it. */
export const RECORDS_FOLDER = "disks.d";

/** Ephemeral mount points, whose files are not expected to persist. */
const EPHEMERAL_MOUNT_POINT = /^\/(?:|tmp|var\/tmp|dev\/shm|run|run\/user\/\d+)$/;

export interface KnownDisksOptions {
  /** The records are in a folder below it. Without it, the node remembers nothing. */
  readonly directory: string | undefined;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  readonly machine?: DiskProbe | undefined;
}

/** A volume or host path whose data outlives a task. */
export interface DataLocation {
  /** A path of the host, or the name of a volume. */
  readonly name: string;
  readonly path: string;
  /** Whether a new, empty disk will do, as for a cache. */
  readonly mayBeEmpty?: boolean | undefined;
}

/** Remembers on which disks tasks keep data, and notices when such a disk is missing. */
export class KnownDisks {
  readonly #options: KnownDisksOptions;
  readonly #folder: string | undefined;
  readonly #serialize = createConcurrencyLimiter(1);
  /** The locations on data disks that were empty at the last check. */
  readonly #empty = new Map<string, DataLocation>();
  #checks: PeriodicWork | undefined;

  constructor(options: KnownDisksOptions) {
    this.#options = options;
    this.#folder = options.directory && resolve(options.directory, RECORDS_FOLDER);
  }

  get isEnabled(): boolean {
    return this.#folder !== undefined;
  }

  /**
   * Describes a missing disk of these locations, and how to proceed without it. Records the disks
   * that are mounted.
   */
  async findMissing(locations: readonly DataLocation[]): Promise<string | undefined> {
    for (const location of locations) {
      const missing = await this.#check(location);
      if (missing !== undefined) return missing;
    }
    return undefined;
  }

  /**
   * Where the disk of a location was mounted. `undefined` for the root disk, and for a location
   * that is not known.
   */
  async mountPointOf(name: string): Promise<string | undefined> {
    return this.#folder && (await readRecords(this.#folder)).get(name)?.mountPoint;
  }

  /** Deletes a location's record. Call it when its data was deleted deliberately. */
  async forget(name: string): Promise<void> {
    this.#empty.delete(name);
    await this.#store(name, undefined);
  }

  /** Records when empty locations get their first files, until `close`. */
  open(): void {
    this.close();
    const check = async (): Promise<void> => {
      for (const location of [...this.#empty.values()]) {
        if ((await isEmptyFolder(location.path)) !== true) await this.#check(location);
      }
    };
    this.#checks = runPeriodically(this.#options, "check the disks", EMPTY_FOLDERS_CHECK_MS, check);
  }

  close(): void {
    this.#checks?.stop();
  }

  async #check(location: DataLocation): Promise<string | undefined> {
    if (this.#folder === undefined) return undefined;
    this.#empty.delete(location.name);
    const status = await locate(this.#options.machine ?? localDiskProbe, location.path);
    const records = await readRecords(this.#folder);
    const before = records.get(location.name);
    const loss = (before && lossOf(before, status, location)) ?? lossAbove(status, records);
    if (loss !== undefined) {
      const what = location.name.startsWith("/") ? location.name : `volume ${location.name}`;
      const use = what === loss.mountPoint ? "" : `, and ${what} belongs on it`;
      const file = recordFileOf(this.#folder, loss.mountPoint);
      return `the disk at ${loss.mountPoint} ${loss.state}${use}. To continue without that disk, delete ${file} on the node`;
    }
    const record = recordOf(status, before);
    if (record?.hadFiles === false && status.content === "empty") {
      this.#empty.set(location.name, location);
    }
    if (!isDeepStrictEqual(record, before)) await this.#store(location.name, record);
    return undefined;
  }

  /**
   * Saves a record. Errors are only logged, because a full disk must not block tasks; the next
   * check retries.
   */
  async #store(name: string, record: DiskRecord | undefined): Promise<void> {
    const folder = this.#folder;
    if (folder === undefined) return;
    await this.#serialize(async () => {
      const before = (await readRecords(folder)).get(name);
      if (record !== undefined) {
        await writeRecord(recordFileOf(folder, record.mountPoint), name, record);
      }
      if (before !== undefined && before.mountPoint !== record?.mountPoint) {
        await writeRecord(recordFileOf(folder, before.mountPoint), name, undefined);
      }
    }).catch(logFailure(this.#options.logger, "record the disk of a task's data", { name }));
  }
}

function recordOf(status: PathStatus, before: DiskRecord | undefined): DiskRecord | undefined {
  const { realPath, mountPoint, isOnRootDisk, identity, content } = status;
  if (EPHEMERAL_MOUNT_POINT.test(mountPoint)) return undefined;
  const hadFiles = content === "unknown" ? before?.hadFiles === true : content === "files";
  return { realPath, mountPoint, isOnRootDisk, identity, hadFiles };
}
