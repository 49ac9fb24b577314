import { closeSync, constants, copyFileSync, fstatSync } from "node:fs";
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import { pathOfHandle } from "../subpaths/open-subpath.ts";
import { changedBlocks, type DataFileState } from "./blocks.ts";
import { COPY_ENTRIES_MAX, COPY_OPEN_FILES_MAX } from "./limits.ts";
import { COPY_SPARSE_BYTES_MAX, COPY_STEP_BYTES } from "./limits.ts";
import { listFolder, readStamp, type EntryStat } from "./listing.ts";
import { readExtendedAttributes, openEntry } from "./open-entries.ts";
import type { CopyRecord, CopyEntry } from "./records.ts";
import type { SentEntry, SentIndex } from "./sent-index.ts";

/**
 * Timestamp granularity: if a file changed this recently, its timestamps may not reveal the next
 * change.
 */
const COPY_COARSE_TIME_MS = 2_000;

/** An entry that is new, or may have changed. Strings have one character per byte. */
interface ChangedEntry {
  /** It begins with the name of the volume. */
  readonly path: string;
  /** The folder of the volume. */
  readonly root: string;
  readonly stamp: string;
}

/** A changed entry that still exists, with its parsed metadata. */
interface OpenEntry extends EntryStat {
  readonly path: string;
  readonly stamp: string;
  readonly fd: number;
}

/**
 * Which entries to read again although their metadata is unchanged. `unsure`: those whose
 * timestamps may hide a change.
 */
type RescanMode = "none" | "unsure" | "all";

/** The differences between the volumes and the stored copy. */
export interface VolumeDiff {
  readonly changed: readonly ChangedEntry[];
  readonly removed: readonly string[];
  /** The inodes of the changed entries. */
  readonly inodes: ReadonlySet<string>;
  /** Why the listing is incomplete. */
  readonly problem: string | undefined;
  /** When the listing began, by the system's clock. */
  readonly atMs: number;
}

/** Options of one pass over the changed entries. */
export interface PassOptions {
  /**
   * Whether a write through `mmap` now changes the times of its file. It does not if the page is
   * dirty already.
   */
  readonly isSynced: boolean;
  /**
   * Large files are cloned where the file system can do that, and added here instead of being read.
   */
  readonly clones?: Map<string, DataFileState>;
}

/** Compares volumes with the stored copy, and produces the records that update the copy store. */
export class ChangeScanner {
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

  /** Lists the volumes, and compares their stamps with the index. It reads no content. */
  async compare(rescanMode: RescanMode): Promise<VolumeDiff> {
    const listing = ++this.#listings;
    const atMs = Date.now();
    const changed: ChangedEntry[] = [];
    const inodes = new Set<string>();
    let count = 0;
    let problem: string | undefined;
    for (const { name, folder } of this.#volumes) {
      const root = Buffer.from(folder).toString("latin1");
      const visit = (pathInVolume: string, stamp: string): void => {
        count++;
        if (count > COPY_ENTRIES_MAX) {
          throw beyondLimit(`the volumes have more than ${COPY_ENTRIES_MAX} files`);
        }
        const path = pathInVolume === "" ? name : `${name}/${pathInVolume}`;
        const sent = this.#index.entries.get(path);
        if (sent !== undefined) sent.seen = listing;
        if (sent?.stamp === stamp && !needsRescan(sent, rescanMode)) return;
        const facts = readStamp(stamp);
        refuseHugeSparseFile(path, facts);
        changed.push({ path, root, stamp });
        inodes.add(facts.inode);
      };
      problem = (await listFolder(folder, visit)) ?? problem;
    }
    // An entry that an incomplete listing lacks may still exist.
    const removed = problem === undefined ? this.#pathsMissingFrom(listing) : [];
    return { changed, removed, inodes, problem, atMs };
  }

  /**
   * Reads the changed entries, and yields their records. It updates the index, as if the store had
   * got them.
   */
  async *send(
    difference: VolumeDiff,
    { isSynced, clones }: PassOptions,
  ): AsyncGenerator<CopyRecord> {
    const { changed, removed, inodes, atMs } = difference;
    // Hard links share a data file, which is read only once.
    const readContents = new Set<DataFileState>();
    this.missed = 0;
    for (let first = 0; first < changed.length; first += COPY_OPEN_FILES_MAX) {
      const batch = this.#open(changed.slice(first, first + COPY_OPEN_FILES_MAX));
      try {
        const attributes = await readExtendedAttributes(batch, join(this.#scratch, "attributes"));
        for (const opened of batch) {
          const { path, stamp } = opened;
          const isFile = opened.entry.kind === "f";
          const content = isFile ? this.#index.contentOf(path, opened, inodes) : undefined;
          if (content !== undefined && !readContents.has(content)) {
            readContents.add(content);
            yield* this.#readOrClone(opened, content, clones);
          }
          yield { type: "entry", path, entry: wholeEntryOf(opened, attributes, content) };
          const isSure = isSynced && opened.changedAtMs < atMs - COPY_COARSE_TIME_MS;
          this.#index.entries.set(path, { stamp, isSure, seen: 0 });
        }
      } finally {
        closeAll(batch);
      }
    }
    for (const path of removed) {
      this.#index.entries.delete(path);
      yield { type: "entry", path };
    }
  }

  #pathsMissingFrom(listing: number): string[] {
    const paths: string[] = [];
    for (const [path, { seen }] of this.#index.entries) if (seen !== listing) paths.push(path);
    return paths;
  }

  /**
   * Opens the entries that still exist, and counts the others as missed. The caller must close
   * them.
   */
  #open(entries: readonly ChangedEntry[]): OpenEntry[] {
    const opened: OpenEntry[] = [];
    try {
      for (const { path, root, stamp } of entries) {
        const facts = readStamp(stamp);
        const pathBelowRoot = path.replace(/^[^/]*/, "");
        const fd = openEntry(root + pathBelowRoot, facts);
        if (fd === undefined) this.missed++;
        else opened.push({ ...facts, path, stamp, fd });
      }
      return opened;
    } catch (error) {
      closeAll(opened);
      throw error;
    }
  }

  *#readOrClone(
    file: OpenEntry,
    content: DataFileState,
    clones: PassOptions["clones"],
  ): Generator<CopyRecord> {
    const source = pathOfHandle(file);
    const clone = join(this.#scratch, String(content.file));
    const wantsClone = clones !== undefined && file.size > COPY_STEP_BYTES;
    if (wantsClone && tryClone(source, clone)) clones.set(clone, content);
    else yield* changedBlocks(source, content);
  }
}

function needsRescan({ isSure }: SentEntry, rescanMode: RescanMode): boolean {
  return rescanMode === "all" || (rescanMode === "unsure" && !isSure);
}

function refuseHugeSparseFile(path: string, { size, bytesOnDisk }: EntryStat): void {
  const isMostlyHoles = size > 20 * bytesOnDisk;
  if (size > COPY_SPARSE_BYTES_MAX && isMostlyHoles) {
    throw beyondLimit(
      `${path} has over ${COPY_SPARSE_BYTES_MAX / 1e9} GB, and consists mostly of holes`,
    );
  }
}

/** Completes an entry with the fields that its stamp lacks. */
function wholeEntryOf(
  { entry, fd }: OpenEntry,
  attributes: ReadonlyMap<number, CopyEntry["attributes"]>,
  content: DataFileState | undefined,
): CopyEntry {
  const isDevice = entry.kind === "b" || entry.kind === "c";
  const device = isDevice ? fstatSync(fd).rdev : undefined;
  return { ...entry, device, attributes: attributes.get(fd), file: content?.file };
}

function closeAll(entries: readonly OpenEntry[]): void {
  for (const { fd } of entries) closeSync(fd);
}

function tryClone(from: string, to: string): boolean {
  try {
    copyFileSync(from, to, constants.COPYFILE_FICLONE_FORCE);
    return true;
    // eslint-disable-next-line waggle/catches -- File systems refuse with many codes. The caller then reads the file, and gets any error of the disk.
  } catch {
    return false;
  }
}

function beyondLimit(reason: string): TaskAccessError {
  return new TaskAccessError("unimplemented", `${reason}, which is too much for a copy of changes`);
}
