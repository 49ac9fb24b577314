import { fstatSync } from "node:fs";
import { constants, copyFile, type FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import { pathOfHandle } from "../subpaths/open-subpath.ts";
import type { BlockReader, Content } from "./blocks.ts";
import { COPY_COARSE_TIME_MS, COPY_ENTRIES_MAX, COPY_OPEN_FILES_MAX } from "./limits.ts";
import { COPY_SPARSE_BYTES_MAX, COPY_STEP_BYTES } from "./limits.ts";
import { listFolder, readStamp } from "./listing.ts";
import { attributesOf, openEntry } from "./open-entries.ts";
import type { Change } from "./records.ts";
import type { SentIndex } from "./sent-index.ts";

/** How the volumes differ from what the store has. */
export interface Difference {
  readonly changed: readonly { path: string; place: string; stamp: string }[];
  readonly removed: readonly string[];
  /** Of the changed entries. */
  readonly inodes: ReadonlySet<string>;
  /** Why the listing is incomplete. */
  readonly problem: string | undefined;
  /** When the listing began, by the system's clock. */
  readonly atMs: number;
}

/** How a pass reads. */
export interface PassOptions {
  readonly signal: AbortSignal;
  /** Whether a write through `mmap` now changes the times of its file. It does not if the page is dirty already. */
  readonly isSynced: boolean;
  /** Large files are cloned where the file system can do that, and added here instead of being read. */
  readonly clones?: Map<string, Content>;
}

/** Compares volumes with what a store has, and makes the records that bring the store up to date. */
export class Passes {
  /** Entries that had vanished when the last pass wanted to read them. */
  missed = 0;
  readonly #folders: ReadonlyMap<string, string>;
  readonly #index: SentIndex;
  readonly #reader: BlockReader;
  readonly #scratch: string;
  #listings = 0;

  /** @param folders - The real path of each volume. */
  constructor(
    folders: ReadonlyMap<string, string>,
    index: SentIndex,
    reader: BlockReader,
    scratch: string,
  ) {
    this.#folders = folders;
    this.#index = index;
    this.#reader = reader;
    this.#scratch = scratch;
  }

  /** @param doubts - The entries that count as changed although their stamp is the same. */
  async compare(doubts: "none" | "unsure" | "all", signal: AbortSignal): Promise<Difference> {
    const { entries } = this.#index;
    const [listing, atMs] = [++this.#listings, Date.now()];
    const changed: Difference["changed"][number][] = [];
    const inodes = new Set<string>();
    let [count, problem]: [number, string?] = [0];
    for (const [name, folder] of this.#folders) {
      const root = Buffer.from(folder).toString("latin1");
      const visit = (below: string, stamp: string): void => {
        if (++count > COPY_ENTRIES_MAX)
          throw beyondLimit(`the volumes have more than ${COPY_ENTRIES_MAX} files`);
        const path = below === "" ? name : `${name}/${below}`;
        const sent = entries.get(path);
        if (sent !== undefined) sent.seen = listing;
        const isTrusted = doubts === "none" || (doubts === "unsure" && sent?.isSure === true);
        if (isTrusted && sent?.stamp === stamp) return;
        const { inode, size, bytesOnDisk } = readStamp(stamp);
        if (size > COPY_SPARSE_BYTES_MAX && size > 20 * bytesOnDisk)
          throw beyondLimit(
            `${path} has over ${COPY_SPARSE_BYTES_MAX / 1e9} GB, and consists mostly of holes`,
          );
        changed.push({ path, place: root + path.slice(name.length), stamp });
        inodes.add(inode);
      };
      problem = (await listFolder(folder, visit, signal)) ?? problem;
    }
    const removed: string[] = [];
    if (problem === undefined)
      for (const [path, { seen }] of entries) if (seen !== listing) removed.push(path);
    return { changed, removed, inodes, problem, atMs };
  }

  async *send(difference: Difference, options: PassOptions): AsyncGenerator<Change> {
    const { changed, removed } = difference;
    const read = new Set<Content>();
    this.missed = 0;
    for (let at = 0; at < changed.length; at += COPY_OPEN_FILES_MAX) {
      const handles: FileHandle[] = [];
      try {
        const opened = [];
        for (const each of changed.slice(at, at + COPY_OPEN_FILES_MAX)) {
          const facts = readStamp(each.stamp);
          const handle = await openEntry(each.place, facts);
          if (handle === undefined) this.missed++;
          else if (handles.push(handle)) opened.push({ ...each, ...facts, handle });
        }
        const attributes = await attributesOf(
          opened,
          join(this.#scratch, "attributes"),
          options.signal,
        );
        for (const each of opened) {
          const { path, stamp, handle, entry, size, changedAtMs } = each;
          const content =
            entry.kind === "f" ? this.#index.contentOf(path, each, difference.inodes) : undefined;
          if (content !== undefined && !read.has(content)) {
            read.add(content);
            yield* this.#contents(
              pathOfHandle(handle),
              content,
              size > COPY_STEP_BYTES ? options.clones : undefined,
            );
          }
          const device = "bc".includes(entry.kind) ? fstatSync(handle.fd).rdev : undefined;
          yield {
            type: "entry",
            path,
            entry: { ...entry, device, attributes: attributes.get(handle.fd), file: content?.file },
          };
          const isSure = options.isSynced && changedAtMs < difference.atMs - COPY_COARSE_TIME_MS;
          this.#index.entries.set(path, { stamp, isSure, seen: 0 });
        }
      } finally {
        await Promise.all(handles.map((handle) => handle.close()));
      }
    }
    for (const path of removed) {
      this.#index.entries.delete(path);
      yield { type: "entry", path };
    }
  }

  async *#contents(
    path: string,
    content: Content,
    clones: PassOptions["clones"],
  ): AsyncGenerator<Change> {
    const clone = join(this.#scratch, String(content.file));
    const isCloned =
      clones !== undefined &&
      (await copyFile(path, clone, constants.COPYFILE_FICLONE_FORCE).then(
        () => true,
        () => false,
      ));
    if (isCloned) clones.set(clone, content);
    else yield* this.#reader.changes(path, content);
  }
}

function beyondLimit(reason: string): TaskAccessError {
  return new TaskAccessError("unimplemented", `${reason}, which is too much for a copy of changes`);
}
