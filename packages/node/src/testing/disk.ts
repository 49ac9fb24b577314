import { dirname, join, relative } from "node:path/posix";
import type { Vfs } from "@waggle/raft-storage/file";
import { createFaultVfs, type FaultVfs, type FaultVfsOptions } from "@waggle/raft-storage/testing";
import type { Random } from "@waggle/simkit";
import type { RecordFiles } from "@waggle/swarm-agent";
import type { NodeDisk } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../base/clock.ts";
import type { Disk } from "../base/platform.ts";

/** Smaller than on a real disk, because each new segment is filled with zeros. */
const SEGMENT_BYTES = 128 * 1024;

/** The disk of a host. A power loss keeps only some of what was not synced. */
export class SimulatedDisk {
  /** While it is set, no file can be created. A Raft log still fills the segment that it has. */
  isFull = false;
  /** The free space that the node measures, unless `isFull` is set. */
  freeBytes: number = 2 ** 40;
  /** While it is set, only reading works. */
  isReadOnly = false;
  /**
   * The free bytes of a second disk of 100 GB at `/data`, which the node only measures.
   * `undefined`: it hangs.
   */
  freeDataBytes: number | undefined = 100e9;
  /** Whether the disk with the data of tasks is read-only. */
  isDataReadOnly = false;
  readonly #random: Random;
  readonly #memory = new Map<string, string>();
  #files: FaultVfs;

  constructor(random: Random) {
    this.#random = random;
    this.#files = createFaultVfs(this.#optionsFor());
  }

  /** The disk for the next process. Each sync takes some time of its clock. */
  open(clock: Pick<Clock, "now" | "setTimer">, call: (work: () => void) => Promise<void>): Disk {
    const delay: FaultVfsOptions["delay"] = (operation) =>
      operation.startsWith("sync")
        ? sleep(clock, this.#random.range(0.1, 2))
        : call(() => undefined);
    const files = (this.#files = this.#files.restart({ ...this.#optionsFor(), delay }));
    const disk = filesOn(files);
    return {
      ...disk,
      freeBytes: () => Promise.resolve(this.isFull ? 0 : this.freeBytes),
      meter: {
        disks: () => Promise.resolve([this.#dataDisk()]),
        report: () => Promise.resolve({ disks: [this.#dataDisk()], uses: [], warnings: [] }),
      },
      log: { vfs: logFilesOn(files), segmentBytes: SEGMENT_BYTES, idleMarkMs: 0, nowMs: clock.now },
      blobs: logFilesOn(files),
      records: { ...disk, makeFolder: () => Promise.resolve(), removeFolder: disk.remove },
      memory: memoryFiles(this.#memory, call),
    };
  }

  #dataDisk(): NodeDisk {
    const freeBytes = this.freeDataBytes;
    if (freeBytes === undefined) return { mountPoint: "/data" };
    return {
      mountPoint: "/data",
      room: { totalBytes: 100e9, freeBytes, totalInodes: 0, freeInodes: 0 },
      isReadOnly: this.isDataReadOnly,
    };
  }

  powerLoss(): void {
    this.clearMemory();
    this.#files = this.#files.reboot(this.#optionsFor());
  }

  /** Removes the files that the node keeps in memory for its next process. */
  clearMemory(): void {
    this.#memory.clear();
  }

  /** Removes all files. No process may use the disk. */
  wipe(): void {
    this.#files = createFaultVfs(this.#optionsFor());
  }

  /** The files as a user sees them while no process uses the disk. */
  byHand(): Files {
    this.#files = this.#files.restart({ random: () => this.#random.next() });
    return filesOn(this.#files);
  }

  /** The names in a folder, also while a process uses the disk. */
  list(folder: string): Promise<readonly string[]> {
    return filesOn(this.#files).list(folder);
  }

  /** Copies the files of a folder, while no process uses the disk. */
  async copy(from: string, to: string): Promise<void> {
    this.byHand();
    for (const name of await this.#files.list(from)) {
      const content = await readBytes(this.#files, `${from}/${name}`);
      await (await this.#files.open(`${to}/${name}`, "create")).writeDurably(content, 0);
    }
    await this.#files.syncDirectory(to);
  }

  #optionsFor(): FaultVfsOptions {
    return {
      random: () => this.#random.next(),
      sectorBytes: 4_096,
      fault: (operation) => {
        if (this.isReadOnly && operation !== "read") return "EIO";
        return this.isFull && operation === "create" ? "ENOSPC" : undefined;
      },
    };
  }
}

type Files = { readonly [Name in "read" | "replace" | "remove" | "list" | "sync"]: Disk[Name] };

async function readBytes(files: Vfs, path: string): Promise<Buffer> {
  const file = await files.open(path, "read");
  const content = Buffer.alloc(await file.size());
  await file.read(content, 0);
  return content;
}

/** A `FaultVfs` has no folders: it lists all paths with a prefix. */
function filesOn(files: Vfs): Files {
  return {
    read: async (path) => (await readBytes(files, path)).toString(),
    replace: async (path, text) => {
      const file = await files.open(`${path}.new`, "create");
      await file.writeDurably(Buffer.from(text), 0);
      await files.rename(`${path}.new`, path);
      await files.syncDirectory(dirname(path));
    },
    remove: async (path) => {
      const folder = dirname(path);
      for (const name of await files.list(folder)) {
        if (`${folder}/${name}/`.startsWith(`${path}/`)) await files.remove(`${folder}/${name}`);
      }
    },
    list: async (folder) => [
      ...new Set((await files.list(folder)).map((name) => name.replace(/\/.*/, ""))),
    ],
    sync: (folder) => files.syncDirectory(folder),
  };
}

function memoryFiles(
  texts: Map<string, string>,
  call: (work: () => void) => Promise<void>,
): RecordFiles {
  const namesIn = async (folder: string): Promise<string[]> => {
    await call(() => undefined);
    return [...texts.keys()].filter((path) => path.startsWith(join(folder, "/")));
  };
  return {
    makeFolder: () => Promise.resolve(),
    list: async (folder) => [
      ...new Set((await namesIn(folder)).map((path) => relative(folder, path).replace(/\/.*/, ""))),
    ],
    read: (path) => Promise.resolve(texts.get(path) ?? ""),
    replace: (path, text) => call(() => void texts.set(path, text)),
    removeFolder: async (folder) => {
      for (const path of await namesIn(folder)) texts.delete(path);
    },
  };
}

/**
 * Wraps the file system without locking, because a `FaultVfs` has only one lock and a recovery
 * opens two logs.
 */
function logFilesOn(files: Vfs): Vfs {
  return {
    makeDirectory: (path) => files.makeDirectory(path),
    list: filesOn(files).list,
    open: (path, mode) => files.open(path, mode),
    rename: (from, to) => files.rename(from, to),
    remove: (path) => files.remove(path),
    syncDirectory: (folder) => files.syncDirectory(folder),
    lock: () => Promise.resolve(() => Promise.resolve()),
  };
}
