import { closeSync, constants, copyFileSync, fstatSync } from "node:fs";
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import { pathOfHandle } from "../subpaths/open-subpath.ts";
import { changedBlocks, type Content } from "./blocks.ts";
import { COPY_COARSE_TIME_MS, COPY_ENTRIES_MAX, COPY_OPEN_FILES_MAX } from "./limits.ts";
import { COPY_SPARSE_BYTES_MAX, COPY_STEP_BYTES } from "./limits.ts";
import { listFolder, readStamp, type Stamp } from "./listing.ts";
import { attributesOf, openEntry } from "./open-entries.ts";
import type { Change } from "./records.ts";
import type { SentIndex } from "./sent-index.ts";

/** How the volumes differ from what the store has. */
export interface Difference {
  readonly changed: readonly { path: string; root: string; stamp: string }[];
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
  /** Whether a write through `mmap` now changes the times of its file. It does not if the page is dirty already. */
  readonly isSynced: boolean;
  /** Large files are cloned where the file system can do that, and added here instead of being read. */
  readonly clones?: Map<string, Content>;
}

/** Compares volumes with what a store has, and makes the records that bring the store up to date. */
export class Passes {
  /** Entries that had vanished when the last pass wanted to read them. */
  missed = 0;
  readonly #volumes: readonly { readonly name: string; readonly folder: string }[];
  readonly #index: SentIndex;
  readonly #scratch: string;
  #listings = 0;

  constructor(
    volumes: readonly { name: string; folder: string }[],
    index: SentIndex,
    scratch: string,
  ) {
    this.#volumes = volumes;
    this.#index = index;
    this.#scratch = scratch;
  }

  /** @param doubts - The entries that count as changed although their stamp is the same. */
  async compare(doubts: "none" | "unsure" | "all"): Promise<Difference> {
    const { entries } = this.#index;
    const [listing, atMs] = [++this.#listings, Date.now()];
    const changed: Difference["changed"][number][] = [];
    const inodes = new Set<string>();
    let [count, problem]: [number, string?] = [0];
    for (const { name, folder } of this.#volumes) {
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
        changed.push({ path, root, stamp });
        inodes.add(inode);
      };
      problem = (await listFolder(folder, visit)) ?? problem;
    }
    const removed: string[] = [];
    if (problem === undefined)
      for (const [path, { seen }] of entries) if (seen !== listing) removed.push(path);
    return { changed, removed, inodes, problem, atMs };
  }

  async *send(difference: Difference, { isSynced, clones }: PassOptions): AsyncGenerator<Change> {
    const { changed, removed, inodes, atMs } = difference;
    const read = new Set<Content>();
    this.missed = 0;
    for (let at = 0; at < changed.length; at += COPY_OPEN_FILES_MAX) {
      const opened: (Stamp & { path: string; stamp: string; fd: number })[] = [];
      try {
        for (const { path, root, stamp } of changed.slice(at, at + COPY_OPEN_FILES_MAX)) {
          const facts = readStamp(stamp);
          const fd = openEntry(root + path.replace(/^[^/]*/, ""), facts);
          if (fd === undefined) this.missed++;
          else opened.push({ ...facts, path, stamp, fd });
        }
        const attributes = await attributesOf(opened, join(this.#scratch, "attributes"));
        for (const each of opened) {
          const { path, stamp, fd, entry, size, changedAtMs } = each;
          const content =
            entry.kind === "f" ? this.#index.contentOf(path, each, inodes) : undefined;
          if (content !== undefined && !read.has(content)) {
            read.add(content);
            const clone = join(this.#scratch, String(content.file));
            if (clones && size > COPY_STEP_BYTES && tryClone(pathOfHandle(each), clone))
              clones.set(clone, content);
            else yield* changedBlocks(pathOfHandle(each), content);
          }
          const device = "bc".includes(entry.kind) ? fstatSync(fd).rdev : undefined;
          const more = { device, attributes: attributes.get(fd), file: content?.file };
          yield { type: "entry", path, entry: { ...entry, ...more } };
          const isSure = isSynced && changedAtMs < atMs - COPY_COARSE_TIME_MS;
          this.#index.entries.set(path, { stamp, isSure, seen: 0 });
        }
      } finally {
        for (const { fd } of opened) closeSync(fd);
      }
    }
    for (const path of removed) {
      this.#index.entries.delete(path);
      yield { type: "entry", path };
    }
  }
}

function tryClone(from: string, to: string): boolean {
  try {
    copyFileSync(from, to, constants.COPYFILE_FICLONE_FORCE);
    return true;
  } catch {
    return false;
  }
}

function beyondLimit(reason: string): TaskAccessError {
  return new TaskAccessError("unimplemented", `${reason}, which is too much for a copy of changes`);
}
