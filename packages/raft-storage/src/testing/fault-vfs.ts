import { failedSync, type Vfs, type VfsFile } from "../file/vfs/vfs.ts";
import { RaftStoreError } from "../errors.ts";
import { SystemError } from "./system-error.ts";
import { Disk, type DiskFile, type DataLossModel } from "./fault-disk.ts";

/** Operations that can fail. */
export type VfsOperation =
  | "write"
  | "sync"
  | "rename"
  | "remove"
  | "create"
  | "sync-directory"
  | "read";

/** A system error, a write that is only partly done, or a power loss during the operation. */
export type VfsFault = "EIO" | "ENOSPC" | "short-write" | "crash";

/** Which failures occur, and what survives a power loss. */
export interface FaultVfsOptions {
  /**
   * Random numbers in [0, 1). They decide which unsynced sectors and names survive a power loss.
   */
  readonly random: () => number;
  /** Bytes that survive or are lost together, 512 (default) or 4 096. */
  readonly sectorBytes?: number;
  /**
   * Whether changes of names survive a power loss `in-order` up to some point (default), or in
   * `any` combination.
   */
  readonly names?: "in-order" | "any";
  /**
   * Called before each operation; `count` is the number of the operation, starting at 1. Default:
   * no failures.
   */
  readonly fault?: (operation: VfsOperation, path: string, count: number) => VfsFault | undefined;
  /** Awaited before each operation, to simulate a slow disk. Default: no delay. */
  readonly delay?: (operation: VfsOperation, path: string) => Promise<void>;
}

/**
 * An in-memory file system that tracks what is synced. After a power loss, any unsynced sectors may
 * survive, in any order, and unsynced changes of names as configured. A failed sync loses sectors
 * permanently, although reads still return their new content and the next sync succeeds, as on
 * Linux.
 */
export interface FaultVfs extends Vfs {
  /** Number of operations so far. */
  readonly operationCount: number;
  /**
   * Simulates a power loss, if there was none yet. All further operations of this object reject.
   * Returns the file system after the restart.
   */
  reboot(options: FaultVfsOptions): FaultVfs;
  /**
   * Simulates the end of the process without a power loss: written data can still be read, and
   * unsynced data is still unsynced.
   */
  restart(options: FaultVfsOptions): FaultVfs;
  /** Changes one stored byte, to simulate damage. */
  corrupt(path: string, offset: number): void;
}

export function createFaultVfs(options: FaultVfsOptions): FaultVfs {
  return new FaultInjector(new Disk(), options);
}

class FaultInjector implements FaultVfs {
  readonly #disk: Disk;
  readonly #options: FaultVfsOptions;
  readonly #locked = new Set<string>();
  #dead = false;
  operationCount = 0;

  constructor(disk: Disk, options: FaultVfsOptions) {
    this.#disk = disk;
    this.#options = options;
  }

  get #losses(): DataLossModel {
    const { random, sectorBytes = 512, names = "in-order" } = this.#options;
    return { random, sectorBytes, names };
  }

  makeDirectory(): Promise<void> {
    return this.#run("read", "", () => undefined);
  }

  list(directory: string): Promise<readonly string[]> {
    return this.#run("read", directory, () => this.#disk.list(directory));
  }

  async open(path: string, mode: "read" | "update" | "create"): Promise<VfsFile> {
    const operation = mode === "create" ? "create" : "read";
    const file = await this.#run(operation, path, () =>
      mode === "create" ? this.#disk.create(path) : this.#disk.find(path),
    );
    return this.#handle(path, file);
  }

  rename(from: string, to: string): Promise<void> {
    return this.#run("rename", from, () => this.#disk.rename(from, to));
  }

  remove(path: string): Promise<void> {
    return this.#run("remove", path, () => this.#disk.remove(path));
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#run("sync-directory", directory, () => this.#disk.syncNames());
  }

  async lock(directory: string): Promise<() => Promise<void>> {
    await Promise.resolve();
    if (this.#locked.has(directory)) {
      throw new RaftStoreError("locked", `${directory} is held`, { file: directory });
    }
    this.#locked.add(directory);
    return () => {
      this.#locked.delete(directory);
      return Promise.resolve();
    };
  }

  reboot(options: FaultVfsOptions): FaultVfs {
    this.#dead = true;
    return new FaultInjector(this.#disk.afterPowerLoss(this.#losses), options);
  }

  restart(options: FaultVfsOptions): FaultVfs {
    this.#dead = true;
    return new FaultInjector(this.#disk, options);
  }

  corrupt(path: string, offset: number): void {
    this.#disk.find(path).flip(offset);
  }

  #handle(path: string, file: DiskFile): VfsFile {
    return {
      path,
      write: (data, position) => this.#write(path, file, { data, position }),
      read: (target, position) => this.#run("read", path, () => file.read(target, position)),
      sync: () => this.#sync(path, file),
      writeDurably: async (data, position) => {
        const taken = await this.#write(path, file, { data, position });
        await this.#sync(path, file).catch(failedSync);
        return taken;
      },
      size: () => this.#run("read", path, () => file.size),
      close: () => Promise.resolve(),
    };
  }

  async #write(
    path: string,
    file: DiskFile,
    part: { readonly data: Uint8Array; readonly position: number },
  ): Promise<number> {
    const { data, position } = part;
    const fault = await this.#next("write", path);
    // A full disk or a power loss can interrupt a write in the middle.
    const taken =
      fault === undefined ? data.byteLength : Math.floor(this.#options.random() * data.byteLength);
    file.write(data.subarray(0, taken), position);
    if (fault === "short-write") {
      const rest = Math.max(taken, 1);
      file.write(data.subarray(0, rest), position);
      return rest;
    }
    this.#raise(fault, path);
    return data.byteLength;
  }

  async #sync(path: string, file: DiskFile): Promise<void> {
    const fault = await this.#next("sync", path);
    if (fault === "crash" && this.#options.random() < 0.5) file.sync();
    else if (fault === "EIO" || fault === "ENOSPC") file.failSync(this.#losses);
    this.#raise(fault, path);
    file.sync();
  }

  async #run<T>(operation: VfsOperation, path: string, effect: () => T): Promise<T> {
    const fault = await this.#next(operation, path);
    // An operation during a power loss may or may not take effect.
    if (fault === "crash" && operation !== "read" && this.#options.random() < 0.5) effect();
    this.#raise(fault, path);
    return effect();
  }

  async #next(operation: VfsOperation, path: string): Promise<VfsFault | undefined> {
    await this.#options.delay?.(operation, path);
    await Promise.resolve();
    if (this.#dead) throw new SystemError("EIO", "the power is gone", path);
    this.operationCount += 1;
    return this.#options.fault?.(operation, path, this.operationCount);
  }

  #raise(fault: VfsFault | undefined, path: string): void {
    if (fault === undefined || fault === "short-write") return;
    if (fault === "crash") this.#dead = true;
    throw new SystemError(fault === "crash" ? "EIO" : fault, `injected: ${fault}`, path);
  }
}
