import type { Stats } from "node:fs";
import { access, constants, lstat, readdir, stat } from "node:fs/promises";
import { isAbsence } from "../absence.ts";

/** The result of scanning a local folder. */
export interface FolderScan {
  /** The size of all its files. */
  readonly bytes: number;
  /** Whether it contains more than Git placeholder files. */
  readonly hasFiles: boolean;
  /** The first path that this user may not read. */
  readonly unreadable: string | undefined;
}

/** The files that keep an empty folder in git. */
const PLACEHOLDER = /^\.(?:git)?(?:keep|ignore)$/;

/** Scans a folder breadth first, or a single file. Resolves to `undefined` if it does not exist. */
export function scanFolder(
  folder: string,
  signal: AbortSignal,
  entriesMax: number,
): Promise<FolderScan | undefined> {
  return new FolderWalk(signal, entriesMax).scan(Buffer.from(folder));
}

/** One walk through a folder. Its paths are bytes, because a file's name need not be valid text. */
class FolderWalk {
  readonly #signal: AbortSignal;
  readonly #entriesMax: number;
  /** The walk appends each folder that it finds, and so reaches the upper levels first. */
  readonly #folders: Buffer[] = [];
  #bytes = 0;
  #hasFiles = false;
  #unreadable: string | undefined;

  constructor(signal: AbortSignal, entriesMax: number) {
    this.#signal = signal;
    this.#entriesMax = entriesMax;
  }

  async scan(root: Buffer): Promise<FolderScan | undefined> {
    const stats = await this.#tryToRead(root, stat(root));
    const isMissing = stats === undefined && this.#unreadable === undefined;
    if (isMissing) return undefined;
    const isSingleFile = stats?.isDirectory() === false;
    await this.#record(root, stats);
    await this.#walkFolders();
    return {
      bytes: this.#bytes,
      // A folder that this user may not read can have files.
      hasFiles: isSingleFile || this.#hasFiles || this.#unreadable !== undefined,
      unreadable: this.#unreadable,
    };
  }

  async #walkFolders(): Promise<void> {
    let entries = 0;
    for (const folder of this.#folders) {
      const names = await this.#tryToRead(folder, readdir(folder, { encoding: "buffer" }));
      for (const name of names ?? []) {
        this.#signal.throwIfAborted();
        entries += 1;
        if (entries > this.#entriesMax) return;
        if (!PLACEHOLDER.test(name.toString())) this.#hasFiles = true;
        const path = Buffer.concat([folder, Buffer.from("/"), name]);
        await this.#record(path, await this.#tryToRead(path, lstat(path)));
      }
    }
  }

  async #record(path: Buffer, stats: Stats | undefined): Promise<void> {
    if (stats?.isDirectory() === true) this.#folders.push(path);
    if (stats?.isFile() !== true) return;
    this.#bytes += stats.size;
    await this.#tryToRead(path, access(path, constants.R_OK));
  }

  /**
   * Resolves to `undefined` if `reading` fails. A path that still exists then counts as unreadable.
   */
  async #tryToRead<T>(path: Buffer, reading: Promise<T>): Promise<T | undefined> {
    try {
      return await reading;
    } catch (error) {
      if (!isAbsence(error)) this.#unreadable ??= path.toString();
      return undefined;
    }
  }
}
