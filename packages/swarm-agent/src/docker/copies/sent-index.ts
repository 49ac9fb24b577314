import { rename } from "node:fs/promises";
import { syncEntries } from "../../system/files.ts";
import type { DataFileState } from "./blocks.ts";
import { readStamp, type EntryStat } from "./listing.ts";
import { isDamage, readRecords, writeRecords } from "./records.ts";

/** An entry as last sent to the copy store. */
export interface SentEntry {
  readonly stamp: string;
  /** Whether every later change alters the stamp. If not, the entry is read again. */
  readonly isSure: boolean;
  /** The last listing that had it. */
  seen: number;
}

interface IndexRecord extends Omit<SentEntry, "seen"> {
  readonly path: string;
  readonly file?: number | undefined;
  readonly data?: Buffer | undefined;
}

/** The last record of the file. Without it, the file is incomplete. */
const END: IndexRecord = { path: "", stamp: "", isSure: false };

/**
 * The sender's index of what a copy store already contains. It is only a cache: without it, a full
 * copy is sent.
 */
export class SentIndex {
  readonly entries: Map<string, SentEntry> = new Map<string, SentEntry>();
  readonly #byInode = new Map<string, DataFileState>();
  #lastFile = 0;

  /** `undefined` if the file is missing or damaged. */
  static async read(path: string): Promise<SentIndex | undefined> {
    const index = new SentIndex();
    try {
      for await (const { path: name, stamp, isSure, file, data } of readRecords<IndexRecord>(
        path,
      )) {
        if (name === END.path) return index;
        index.entries.set(name, { stamp, isSure, seen: 0 });
        if (file === undefined) continue;
        index.#byInode.set(readStamp(stamp).inode, {
          file,
          path: name,
          hashes: data?.toString("latin1") ?? "",
        });
        index.#lastFile = Math.max(index.#lastFile, file);
      }
    } catch (error) {
      if (!isDamage(error)) throw error;
    }
    return undefined;
  }

  /**
   * Writes the index atomically through the temporary file `partial`, because corrupt hashes would
   * hide changes.
   */
  async write(path: string, partial: string): Promise<void> {
    await writeRecords(partial, this.#records());
    await syncEntries(partial);
    await rename(partial, path);
  }

  /**
   * Returns the data file that stores a file's content, or allocates a new one. A renamed file
   * keeps its data file. A file that replaced another inherits that one's data file, because
   * programs often save by writing and renaming.
   * @param changed - The inodes of all changed entries.
   */
  contentOf(path: string, { inode }: EntryStat, changed: ReadonlySet<string>): DataFileState {
    const content = this.#byInode.get(inode) ??
      this.#takeFromReplacedFile(path, changed) ?? { file: ++this.#lastFile, hashes: "" };
    content.path = path;
    this.#byInode.set(inode, content);
    return content;
  }

  /**
   * Takes the content of the file that had this path, unless that file may still exist under
   * another name.
   */
  #takeFromReplacedFile(path: string, changed: ReadonlySet<string>): DataFileState | undefined {
    const sent = this.entries.get(path);
    if (sent === undefined) return undefined;
    const { inode, links } = readStamp(sent.stamp);
    const content = this.#byInode.get(inode);
    const isGone = links === 1 && !changed.has(inode) && content?.path === path;
    if (!isGone) return undefined;
    this.#byInode.delete(inode);
    return content;
  }

  *#records(): Generator<IndexRecord> {
    for (const [path, { stamp, isSure }] of this.entries) {
      const content = stamp.startsWith("f") ? this.#byInode.get(readStamp(stamp).inode) : undefined;
      yield {
        path,
        stamp,
        isSure,
        file: content?.file,
        data: content && Buffer.from(content.hashes, "latin1"),
      };
    }
    yield END;
  }
}
