import { closeSync } from "node:fs";
import { basename, dirname } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import type { ChangeWatch, WatchedVolume } from "./change-watch.ts";
import { COPY_ENTRIES_MAX, COPY_SPARSE_BYTES_MAX } from "./limits.ts";
import { listTree, openPath, stampIn } from "./listing.ts";
import type { SentEntry, SentIndex } from "./sent-index.ts";
import { type EntryStat, readStamp } from "./stamps.ts";

/**
 * Which entries to read again although their metadata is unchanged. `unsure`: those whose
 * timestamps may hide a change.
 */
export type RescanMode = "none" | "unsure" | "all";

/** The differences between the volumes and the stored copy. A path begins with its volume. */
export interface VolumeDiff {
  /** The stamps of the entries that are new, or may have changed, by path. */
  readonly changed: ReadonlyMap<string, string>;
  readonly removed: ReadonlySet<string>;
  /** The inodes of the changed entries. */
  readonly inodes: ReadonlySet<string>;
  /** When the comparison began, by the system's clock. */
  readonly atMs: number;
}

export interface ComparisonSources {
  readonly volumes: readonly WatchedVolume[];
  readonly index: SentIndex;
  readonly watch: ChangeWatch;
}

/** One comparison of the suspect entries with the index. It reads stamps, but no content. */
export class Comparison implements VolumeDiff {
  readonly changed: Map<string, string> = new Map<string, string>();
  readonly removed: Set<string> = new Set<string>();
  readonly inodes: Set<string> = new Set<string>();
  readonly atMs: number = Date.now();
  readonly #sources: ComparisonSources;
  readonly #mode: RescanMode;
  readonly #progress: Progress;
  readonly #listedTrees = new Set<string>();
  /** The single entries to look at. It grows while they are looked at. */
  readonly #paths: Set<string>;
  readonly #suspectInodes = new Set<string>();
  #added = 0;

  /** @param unsent - Paths that an earlier comparison has found, and that were not sent since. */
  constructor(
    sources: ComparisonSources,
    mode: RescanMode,
    unsent: Iterable<string>,
    progress: Progress,
  ) {
    this.#sources = sources;
    this.#mode = mode;
    this.#progress = progress;
    const { volumes, index, watch } = sources;
    const { trees, paths, inodes } = watch.takeSuspects();
    this.#paths = paths;

    const names = volumes.map(({ name }) => name);
    for (const name of [...names, ...index.base.volumes]) {
      (mode === "all" || !names.includes(name) ? trees : paths).add(name);
    }
    for (const tree of [...trees].sort()) this.#listTree(tree);
    if (!names.every((name) => this.#listedTrees.has(name))) {
      for (const path of unsent) paths.add(path);
      for (const path of mode === "unsure" ? index.unsurePaths() : []) paths.add(path);
      for (const inode of inodes) this.#suspectNamesOf(inode);
      for (const path of paths) this.#lookAt(path);
    }
    if (index.size + this.#added - this.removed.size > COPY_ENTRIES_MAX) throw tooManyFiles();
  }

  #lookAt(path: string): void {
    if (this.#isListed(path)) return;
    const stamp = this.#inParent(path, stampIn);
    const sent = this.#sources.index.get(path);
    // What was below a folder is unknown once the path leads to something else.
    if (folderIn(stamp) !== folderIn(sent?.stamp)) this.#listTree(path);
    else this.#note(path, stamp, sent);
  }

  #listTree(top: string): void {
    if (this.#isListed(top)) return;
    this.#listedTrees.add(top);
    const { index, watch } = this.#sources;
    const unseen = index.tree(top);
    const visit = (path: string, stamp: string): void => {
      if (stamp.startsWith("f")) watch.addFile(readStamp(stamp).inode);
      this.#note(path, stamp, unseen.get(path));
      unseen.delete(path);
    };
    const enter = (fd: number): void => watch.addFolder(fd);
    this.#inParent(top, (parent, name) => listTree(parent, name, top, { enter, visit }));
    for (const [path, sent] of unseen) this.#note(path, undefined, sent);
  }

  /** Without `stamp`, the entry is missing. */
  #note(path: string, stamp: string | undefined, sent: SentEntry | undefined): void {
    this.#progress();
    this.changed.delete(path);
    this.removed.delete(path);
    const facts = stamp === undefined ? undefined : readStamp(stamp);
    if (isLinked(facts)) this.#sources.watch.addLinkedFile(facts.inode, facts.links);
    const needsRescan = this.#mode === "all" || (this.#mode === "unsure" && sent?.isSure === false);
    if (stamp === sent?.stamp && !needsRescan) return;
    // The other names of an inode change with it, but get no event.
    for (const each of [facts, sent && readStamp(sent.stamp)]) {
      if (isLinked(each)) this.#suspectNamesOf(each.inode);
    }
    if (stamp === undefined || facts === undefined) {
      if (this.#isVolume(path)) throw new TaskAccessError("failed", `volume ${path} has no folder`);
      if (sent !== undefined) this.removed.add(path);
      return;
    }
    refuseHugeSparseFile(path, facts);
    if (sent === undefined && ++this.#added > COPY_ENTRIES_MAX) throw tooManyFiles();
    this.changed.set(path, stamp);
    this.inodes.add(facts.inode);
  }

  #suspectNamesOf(inode: string): void {
    if (this.#suspectInodes.has(inode)) return;
    this.#suspectInodes.add(inode);
    for (const path of this.#sources.index.pathsOf(inode)) this.#paths.add(path);
  }

  #isVolume(path: string): boolean {
    return this.#sources.volumes.some(({ name }) => name === path);
  }

  #isListed(path: string): boolean {
    for (let end = path.length; end > 0; end = path.lastIndexOf("/", end - 1)) {
      if (this.#listedTrees.has(path.slice(0, end))) return true;
    }
    return false;
  }

  /** `undefined` if the folder of the entry is missing. */
  #inParent<T>(path: string, use: (parent: number, name: string) => T): T | undefined {
    const onDisk = pathOnDisk(this.#sources.volumes, path);
    const parent = onDisk === undefined ? undefined : openPath(dirname(onDisk));
    if (onDisk === undefined || parent === undefined) return undefined;
    try {
      return use(parent, basename(onDisk));
    } finally {
      closeSync(parent);
    }
  }
}

/** `undefined` if the volume of the path is no longer copied. */
export function pathOnDisk(volumes: readonly WatchedVolume[], path: string): string | undefined {
  const [first] = path.split("/", 1);
  const volume = volumes.find(({ name }) => name === first);
  return volume && volume.root + path.slice(volume.name.length);
}

/** Whether the entry has further names. */
function isLinked(facts: EntryStat | undefined): facts is EntryStat {
  return facts !== undefined && facts.entry.kind !== "d" && facts.links > 1;
}

/** The inode in the stamp of a folder. */
function folderIn(stamp: string | undefined): string | undefined {
  return stamp?.startsWith("d") === true ? readStamp(stamp).inode : undefined;
}

function refuseHugeSparseFile(path: string, { size, bytesOnDisk }: EntryStat): void {
  const isMostlyHoles = size > 20 * bytesOnDisk;
  if (size > COPY_SPARSE_BYTES_MAX && isMostlyHoles) {
    throw beyondLimit(
      `${path} has over ${COPY_SPARSE_BYTES_MAX / 1e9} GB, and consists mostly of holes`,
    );
  }
}

function tooManyFiles(): TaskAccessError {
  return beyondLimit(`the volumes have more than ${COPY_ENTRIES_MAX} files`);
}

function beyondLimit(reason: string): TaskAccessError {
  return new TaskAccessError("unimplemented", `${reason}, which is too much for a copy of changes`);
}
