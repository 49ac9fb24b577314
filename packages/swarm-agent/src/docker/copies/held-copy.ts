import { closeSync, constants, linkSync, mkdirSync, openSync, readSync } from "node:fs";
import { renameSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "@waggle/swarm-state/internal";
import { systemCodeOf } from "../../errors.ts";
import { pathExistsSync } from "../../system/files.ts";
import { blocksIn, storedBlocks } from "./blocks.ts";
import { type WriteRecord, writeInto } from "./file-writer.ts";
import { createFreeSpaceGuard, isDiskFull } from "./free-space-guard.ts";
import { HoldFolder } from "./hold-folder.ts";
import { COPY_BLOCK_BYTES } from "./limits.ts";
import { type CopySummary, type FileRecord, Manifest } from "./manifest.ts";
import { isDamage, readRecords, writeRecords } from "./records.ts";

/** What a committed copy is about to do to the data files of its store. */
export interface PendingChanges {
  /** The path of its journal. */
  readonly journal: string;
  /** The data files that it replaces or deletes. */
  readonly lostFiles: readonly number[];
}

/**
 * A copy that stays readable while later copies arrive in its store. It is copy-on-write, so it
 * takes only the space of what has changed since. Its folder `holds/ID` has:
 *
 * - `manifest`, the complete manifest of that copy. The hold ends when this is deleted.
 * - `blocks/N`, the overwritten blocks of a data file at their offsets, and `marks/N`, one byte for
 *   each block, which is 1 if the block is there.
 * - `data/N`, a hard link to a data file that was replaced or deleted.
 *
 * The store saves before it overwrites, and the reader looks for saved data after it has read. So
 * the reader needs no lock. Nothing is synced, because a hold ends with its process.
 */
export class HeldCopy extends HoldFolder {
  static listIn(storeFolder: string): HeldCopy[] {
    return HoldFolder.idsIn(storeFolder).map((id) => new HeldCopy(storeFolder, id));
  }

  /** Holds the store's current copy. The caller has the store's lock. */
  async create(summary: CopySummary, manifest: Manifest): Promise<void> {
    for (const name of ["data", "blocks", "marks"]) {
      mkdirSync(this.path(name), { recursive: true, mode: 0o700 });
    }
    await writeRecords(this.path("next"), manifest.withSummary(summary));
    renameSync(this.path("next"), this.manifestPath);
  }

  /**
   * Saves what these changes would destroy. If the disk fails or is short of space, it ends the
   * hold, because the standby matters more. Safe to repeat.
   */
  async preserve(changes: PendingChanges, progress: Progress): Promise<void> {
    const reserveSpace = createFreeSpaceGuard(this.storeFolder, { isTemporary: false });
    try {
      if (changes.lostFiles.length === 0 && statSync(changes.journal).size === 0) return;
      const { files } = await Manifest.read(this.manifestPath);
      for await (const write of readRecords<WriteRecord>(changes.journal)) {
        const content = files.get(write.file);
        if (content !== undefined) await this.#saveBlocks(content, write, reserveSpace);
        progress();
      }
      for (const file of changes.lostFiles) {
        if (files.has(file) && !this.#isLinked(file)) {
          linkSync(this.#storePath(file), this.path(`data/${file}`));
        }
        progress();
      }
      // Applying the journal may grow the data files by up to its size.
      await reserveSpace(statSync(changes.journal).size);
    } catch (error) {
      // This throws if the job was interrupted.
      progress();
      // The hold may have been released meanwhile, and then its folder is being deleted.
      if (this.isHeld) this.drop();
      if (!isDiskFull(error) && !isDamage(error)) throw error;
    }
  }

  /** The path of a data file. Blocks that were overwritten since are wrong there. */
  pathOf(file: number): string {
    return this.#isLinked(file) ? this.path(`data/${file}`) : this.#storePath(file);
  }

  /** Reads a part of a data file as it was when the hold began. `at` is the start of a block. */
  read(file: number, at: number, length: number): Buffer {
    const data = Buffer.alloc(length);
    if (!this.#isLinked(file)) readInto(data, this.#storePath(file), at);
    // The store may have replaced the file during that read.
    if (this.#isLinked(file)) readInto(data.fill(0), this.path(`data/${file}`), at);
    const marks = this.#marksOf(file, at / COPY_BLOCK_BYTES, blocksIn(length));
    if (!marks.includes(1)) return data;
    const saved = Buffer.alloc(length);
    readInto(saved, this.path(`blocks/${file}`), at);
    for (const [block, mark] of marks.entries()) {
      const from = block * COPY_BLOCK_BYTES;
      if (mark === 1) saved.copy(data, from, from, from + COPY_BLOCK_BYTES);
    }
    return data;
  }

  async #saveBlocks(
    { file, size }: FileRecord,
    write: WriteRecord,
    reserveSpace: (bytes: number) => Promise<void>,
  ): Promise<void> {
    // A write with a size cuts off what follows.
    const [from, to] =
      write.type === "file" ? [write.size, size] : [write.at, write.at + write.data.length];
    if (from >= size || this.#isLinked(file)) return;
    const first = Math.floor(from / COPY_BLOCK_BYTES);
    const count = blocksIn(Math.min(to, size)) - first;
    const unsaved = this.#marksOf(file, first, count).map((mark) => 1 - mark);
    for (const run of storedBlocks(this.#storePath(file), file, unsaved, first)) {
      await reserveSpace(run.data.length);
      writeInto(this.path("blocks"), run);
    }
    const marks = Buffer.alloc(count, 1);
    writeInto(this.path("marks"), { type: "blocks", file, at: first, data: marks });
  }

  #marksOf(file: number, first: number, count: number): Uint8Array {
    const marks = new Uint8Array(count);
    readInto(marks, this.path(`marks/${file}`), first);
    return marks;
  }

  #isLinked(file: number): boolean {
    return pathExistsSync(this.path(`data/${file}`));
  }

  #storePath(file: number): string {
    return join(this.storeFolder, "data", String(file));
  }
}

/** Reads as much as the file has. A missing file has nothing. */
function readInto(target: Uint8Array, path: string, at: number): void {
  let fd: number;
  try {
    if (!pathExistsSync(path)) return;
    fd = openSync(path, constants.O_RDONLY);
  } catch (error) {
    if (systemCodeOf(error) === "ENOENT") return;
    throw error;
  }
  try {
    readSync(fd, target, 0, target.length, at);
  } finally {
    closeSync(fd);
  }
}
