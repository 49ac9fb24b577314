import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { utimesSync } from "node:fs";
import { join } from "node:path";
import { type CopyResult, type StoredCopy, TaskAccessError } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { isSystemError, systemCodeOf, textOf } from "../../errors.ts";
import { pathExistsSync, syncEntries } from "../../system/files.ts";
import { digestOf, readBlockHashes } from "./blocks.ts";
import { type WriteRecord, writeInto } from "./file-writer.ts";
import { HeldCopy } from "./held-copy.ts";
import { IncomingCopy, type ReceiveOptions } from "./incoming.ts";
import { DamagedDatabaseError } from "./database.ts";
import { type FileRecord, type Manifest, readSummary, type CopySummary } from "./manifest.ts";
import { readManifestRecords } from "./manifest.ts";
import { type CopyStatus, readCopyStatus, writeCopyStatus } from "./copy-status.ts";
import { prunePoints } from "./points/prune.ts";
import { type CopyRecord, readRecords } from "./records.ts";
import { StoreIndex } from "./store-index.ts";
import { flushFileSystem } from "./sync.ts";

/** Each inspection lists a store with at most this many data files. */
const STORE_LISTED_FILES_MAX = 500;

/** The result of receiving a copy. `afterMs` is the time from the request to the snapshot. */
export type ReceiveResult = Omit<CopyResult, "ageMs"> & {
  readonly afterMs: number;
  /** Why pruning the recovery points failed. The copy itself succeeded. */
  readonly thinningError?: string | undefined;
};

/** The copy in a copy store, with what only this node needs to know of it. */
export interface InspectedCopy extends StoredCopy {
  readonly summary: CopySummary;
  readonly note: CopyStatus | undefined;
}

/**
 * A copy store: a folder with one complete copy of a set of volumes. It never uses a path sent by
 * another node.
 *
 * - `manifest` lists names and attributes: all, or those that the last copy has changed. `index` is
 *   a database with all. `data/` holds the file contents, as numbered data files.
 * - `incoming/` receives the next manifest, new data files in `data/`, and a `journal` of writes to
 *   existing ones.
 * - Renaming it to `complete/` commits the copy. Every operation first applies that folder, also
 *   after a crash.
 * - `points/` holds reverse deltas, which rebuild earlier copies; see `DeltaChain`.
 * - `holds/` keeps the copies that exports are reading; see `HeldCopy`.
 *
 * Calls must not overlap.
 */
export class CopyStore {
  readonly folder: string;
  readonly #progress: Progress;

  private constructor(folder: string, progress: Progress) {
    this.folder = folder;
    this.#progress = progress;
  }

  static async open(folder: string, progress: Progress): Promise<CopyStore> {
    const store = new CopyStore(folder, progress);
    for (const name of ["incoming", "unpacked"]) store.#remove(name);
    await store.#apply();
    return store;
  }

  /**
   * Checks one data file, and records any damage. This needs no lock: if a copy changes the file
   * meanwhile, the record names a copy that the store no longer has.
   */
  static async recordDamage(folder: string, file: number, progress: Progress): Promise<void> {
    const store = new CopyStore(folder, progress);
    const summary = await readSummary(store.#path("manifest"));
    if (summary === undefined) return;
    const content = (await store.manifest(summary.id)).files.get(file);
    if (content !== undefined) await store.verifyContent(summary.id, content);
  }

  /**
   * `undefined` if the store has no copy. It lists the data files of a large store only if some
   * were added or deleted by hand, or with `looksAtFiles`. The scrub finds other damage.
   */
  async inspect({ looksAtFiles = false }: { looksAtFiles?: boolean } = {}): Promise<
    InspectedCopy | undefined
  > {
    const summary = await readSummary(this.#path("manifest"));
    if (summary === undefined) return undefined;
    const note = await readCopyStatus(this.folder, summary.id);
    const damage = note?.damage ?? this.#findDamage(summary, note, looksAtFiles);
    const canBeChanged = note === undefined && damage === undefined;
    const base = canBeChanged ? summary.id : "";
    return { names: summary.volumes.map(({ name }) => name), base, damage, summary, note };
  }

  /** Keeps the current copy readable; see {@link HeldCopy}. Resolves to the time of that copy. */
  async hold(holdId: string): Promise<number | undefined> {
    const summary = await readSummary(this.#path("manifest"));
    if (summary === undefined) throw new TaskAccessError("not-found", "it has no copy");
    const status = await readCopyStatus(this.folder, summary.id);
    if (status?.damage !== undefined) {
      const message = `the standby copy is damaged: ${status.damage}`;
      throw new TaskAccessError("unavailable", message, { reason: "damaged" });
    }
    if (status !== undefined) {
      throw new TaskAccessError("unavailable", "the standby copy has been unpacked");
    }
    await new HeldCopy(this.folder, holdId).create(summary, await this.manifest(summary.id));
    return summary.atMs;
  }

  /** Applies all changes, or none. */
  async receive(
    changes: AsyncIterable<CopyRecord>,
    options: ReceiveOptions,
  ): Promise<ReceiveResult> {
    const { summary, end } = await this.#writeIncoming(changes, options);
    flushFileSystem(this.folder);
    renameSync(this.#path("incoming"), this.#path("complete"));
    await this.#apply();
    const status = await readCopyStatus(this.folder, summary.id);
    if (status?.damage !== undefined) throw this.#damagedError(status.damage);
    if (options.isThorough) await this.verify(summary);
    const thinningError = await this.#prune(summary, options);
    const { bytes, volumes } = summary;
    return { afterMs: end.afterMs, pauseMs: end.pauseMs, bytes, volumes, thinningError };
  }

  /**
   * Verifies the digests of all data files.
   * @throws TaskAccessError `unavailable` if one differs: the next copy then sends everything.
   */
  async verify({ id }: CopySummary): Promise<void> {
    const { files } = await this.manifest(id);
    for (const content of files.values()) await this.verifyContent(id, content);
  }

  /** As {@link verify}, for one data file of the copy `id`. */
  async verifyContent(id: string, content: FileRecord): Promise<void> {
    if (this.#hasIntact(content)) return;
    const name = (await this.manifest(id)).nameOf(content.file);
    await this.#fail(id, `${name} differs from the original`);
  }

  /** @throws TaskAccessError `unavailable` if it is malformed, or the error of the disk. */
  manifest(id: string): Promise<Manifest> {
    return StoreIndex.readAll(this.folder).catch((error: unknown) => this.#failToRead(id, error));
  }

  /** As {@link manifest}, for a look at some entries or data files. */
  openIndex(summary: CopySummary): Promise<StoreIndex> {
    return StoreIndex.open(this.folder, summary, this.#progress).catch((error: unknown) =>
      this.#failToRead(summary.id, error),
    );
  }

  async #writeIncoming(
    changes: AsyncIterable<CopyRecord>,
    options: ReceiveOptions,
  ): ReturnType<IncomingCopy["write"]> {
    try {
      using incoming = new IncomingCopy(this, options, this.#progress);
      return await incoming.write(changes);
    } catch (error) {
      this.#remove("incoming");
      const last = error instanceof DamagedDatabaseError ? await this.inspect() : undefined;
      if (last !== undefined) await this.#failToRead(last.summary.id, error);
      throw error;
    }
  }

  /**
   * Prunes recovery points. Resolves to an error message on failure, which only leaves surplus
   * points.
   */
  async #prune(latest: CopySummary, { keepMs = 0 }: ReceiveOptions): Promise<string | undefined> {
    try {
      await prunePoints(this.folder, { latest, keepMs }, this.#progress);
      return undefined;
    } catch (error) {
      // This throws if the job was interrupted.
      this.#progress();
      return textOf(error);
    }
  }

  #hasIntact({ file, size, digest }: FileRecord): boolean {
    const path = this.#path(`data/${file}`);
    try {
      return (
        statSync(path).size === size && digestOf(readBlockHashes(path, this.#progress)) === digest
      );
    } catch (error) {
      // A disk that has lost a block reports an error.
      if (["ENOENT", "EIO"].includes(systemCodeOf(error) ?? "")) return false;
      throw error;
    }
  }

  /** Applies the committed copy in `complete/`, if there is one. */
  async #apply(): Promise<void> {
    if (!pathExistsSync(this.#path("complete"))) return;
    // The commit must be durable before a data file changes, even if the call that renamed the
    // folder has failed.
    await syncEntries(this.folder);
    if (pathExistsSync(this.#path("complete/manifest"))) {
      const summary = await readSummary(this.#path("complete/manifest"));
      if (summary === undefined) throw new Error("the list of its files is incomplete");
      if (summary.sameAs === undefined) {
        await this.#applyContents(summary);
        await this.#applyIndex(summary);
      }
      renameSync(this.#path("complete/manifest"), this.#path("manifest"));
      await syncEntries(this.folder);
    }
    this.#remove("complete");
  }

  /** Applies the committed data files and journal. Safe to repeat after a crash. */
  async #applyContents(summary: CopySummary): Promise<void> {
    mkdirSync(this.#path("data"), { recursive: true });
    const journal = this.#path("complete/journal");
    const replaced = readdirSync(this.#path("complete/data"));
    const deleted = await this.#unusedFiles(summary);
    for (const hold of HeldCopy.listIn(this.folder)) {
      await hold.preserve(
        { journal, lostFiles: [...replaced, ...deleted].map(Number) },
        this.#progress,
      );
    }
    for await (const change of readRecords<WriteRecord>(journal)) {
      writeInto(this.#path("data"), change);
      this.#progress();
    }
    // New data files replace existing ones by a rename, so the files of an unpacked copy are never
    // written to.
    for (const name of new Set(replaced).difference(new Set(deleted))) {
      renameSync(this.#path(`complete/data/${name}`), this.#path(`data/${name}`));
    }
    for (const name of deleted) this.#remove(`data/${name}`);
  }

  /** The names of the old and new data files that the committed copy does not use. */
  async #unusedFiles(summary: CopySummary): Promise<string[]> {
    const folders = summary.isPartial === true ? ["complete/data"] : ["complete/data", "data"];
    const unused = new Set(folders.flatMap((folder) => readdirSync(this.#path(folder))));
    for await (const change of readManifestRecords(this.#path("complete/manifest"), summary)) {
      if (change.type === "file") unused.delete(change.file.toFixed());
      if (change.type === "unused") unused.add(change.file.toFixed());
    }
    return [...unused];
  }

  /** Updates the index, and makes all durable that the new manifest describes. */
  async #applyIndex({ id }: CopySummary): Promise<void> {
    const manifest = this.#path("complete/manifest");
    await StoreIndex.apply(this.folder, manifest, this.#progress).catch(async (error: unknown) => {
      if (!(error instanceof DamagedDatabaseError)) throw error;
      // The copy is committed, so only a full one can replace it.
      await writeCopyStatus(this.folder, { id, damage: textOf(error) });
    });
    // The manifest gets a later time than all data files. So a data file with a later time was
    // changed manually.
    utimesSync(manifest, new Date(), new Date(Date.now() + 1));
    flushFileSystem(this.folder);
  }

  /**
   * Checks for damage using metadata only. Unpacking sets the data files' timestamps, so they are
   * meaningless afterwards.
   */
  #findDamage(
    { files, bytes }: CopySummary,
    note: CopyStatus | undefined,
    looksAtFiles: boolean,
  ): string | undefined {
    const { mtimeMs } = statSync(this.#path("manifest"));
    const folder = statSync(this.#path("data"), { throwIfNoEntry: false });
    const isUntouched = folder !== undefined && folder.mtimeMs < mtimeMs;
    if (isUntouched && !looksAtFiles && files > STORE_LISTED_FILES_MAX) return undefined;
    const found = { files: 0, bytes: 0, isNewer: false };
    for (const name of folder === undefined ? [] : readdirSync(this.#path("data"))) {
      const stats = lstatSync(this.#path(`data/${name}`));
      found.files++;
      found.bytes += stats.size;
      found.isNewer ||= note === undefined && stats.mtimeMs > mtimeMs;
    }
    const isSame = found.files === files && found.bytes === bytes && !found.isNewer;
    return isSame ? undefined : "its files were changed or deleted";
  }

  /** Records the damage, unless the disk has only failed this time. */
  #failToRead(id: string, error: unknown): Promise<never> {
    // This throws if the job was interrupted.
    this.#progress();
    if (isSystemError(error)) throw error;
    return this.#fail(id, textOf(error));
  }

  async #fail(id: string, damage: string): Promise<never> {
    await writeCopyStatus(this.folder, { ...(await readCopyStatus(this.folder, id)), id, damage });
    throw this.#damagedError(damage);
  }

  #damagedError(damage: string): TaskAccessError {
    const message = `the copy in ${this.folder} is damaged: ${damage}`;
    return new TaskAccessError("unavailable", message, { reason: "damaged" });
  }

  #remove(name: string): void {
    rmSync(this.#path(name), { recursive: true, force: true });
  }

  #path(name: string): string {
    return join(this.folder, name);
  }
}
