import { mkdirSync, readdirSync, renameSync, rmSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { type CopyResult, type StoredCopy, TaskAccessError } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { isSystemError, systemCodeOf, textOf } from "../../errors.ts";
import { pathExistsSync, syncEntries } from "../../system/files.ts";
import { syncFileSystem } from "../../system/sync.ts";
import { digestOf, readBlockHashes } from "./blocks.ts";
import { type WriteRecord, writeInto } from "./file-writer.ts";
import { HeldCopy } from "./held-copy.ts";
import { IncomingCopy, type ReceiveOptions } from "./incoming.ts";
import { listFolder, readStamp } from "./listing.ts";
import { type FileRecord, Manifest, readSummary, type CopySummary } from "./manifest.ts";
import { type CopyStatus, readCopyStatus, writeCopyStatus } from "./copy-status.ts";
import { prunePoints } from "./points/prune.ts";
import { type CopyRecord, readRecords } from "./records.ts";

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
 * - `manifest` lists names and attributes. `data/` holds the file contents, as numbered data files.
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
    const manifest = await store.manifest(summary.id);
    const content = manifest.files.get(file);
    if (content !== undefined) await store.verifyContent(summary.id, manifest, content);
  }

  /** `undefined` if the store has no copy. */
  async inspect(): Promise<InspectedCopy | undefined> {
    const summary = await readSummary(this.#path("manifest"));
    if (summary === undefined) return undefined;
    const note = await readCopyStatus(this.folder, summary.id);
    const damage = note?.damage ?? (await this.#findDamage(summary, note));
    const canBeChanged = note === undefined && damage === undefined;
    const base = canBeChanged ? summary.id : "";
    return { names: summary.volumes.map(({ name }) => name), base, damage, summary, note };
  }

  /** Applies all changes, or none. */
  async receive(
    changes: AsyncIterable<CopyRecord>,
    options: ReceiveOptions,
  ): Promise<ReceiveResult> {
    const incoming = new IncomingCopy(this, options, this.#progress);
    const { summary, end } = await incoming.write(changes).catch((error: unknown) => {
      this.#remove("incoming");
      throw error;
    });
    await syncFileSystem(this.folder);
    renameSync(this.#path("incoming"), this.#path("complete"));
    await this.#apply();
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
    const manifest = await this.manifest(id);
    for (const content of manifest.files.values()) await this.verifyContent(id, manifest, content);
  }

  /** As {@link verify}, for one data file of the copy `id`. */
  async verifyContent(id: string, manifest: Manifest, content: FileRecord): Promise<void> {
    if (this.#hasIntact(content)) return;
    await this.#fail(id, `${manifest.nameOf(content.file)} differs from the original`);
  }

  /** @throws TaskAccessError `unavailable` if it is malformed, or the error of the disk. */
  manifest(id: string): Promise<Manifest> {
    return Manifest.read(this.#path("manifest")).catch((error: unknown) => {
      if (isSystemError(error)) throw error;
      return this.#fail(id, textOf(error));
    });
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
      await this.#applyContents();
      await this.#applyManifest();
    }
    this.#remove("complete");
  }

  /** Applies the committed data files and journal. Safe to repeat after a crash. */
  async #applyContents(): Promise<void> {
    mkdirSync(this.#path("data"), { recursive: true });
    const { files } = await Manifest.read(this.#path("complete/manifest"));
    const journal = this.#path("complete/journal");
    const replaced = readdirSync(this.#path("complete/data"));
    const deleted = readdirSync(this.#path("data")).filter((name) => !files.has(Number(name)));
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
    for (const name of replaced) {
      renameSync(this.#path(`complete/data/${name}`), this.#path(`data/${name}`));
    }
    for (const name of readdirSync(this.#path("data"))) {
      if (!files.has(Number(name))) this.#remove(`data/${name}`);
    }
  }

  /** Installs the new manifest, once all data files are durable. */
  async #applyManifest(): Promise<void> {
    // The manifest gets a later time than all data files. So a data file with a later time was
    // changed manually.
    utimesSync(this.#path("complete/manifest"), new Date(), new Date(Date.now() + 1));
    await syncFileSystem(this.folder);
    renameSync(this.#path("complete/manifest"), this.#path("manifest"));
    await syncEntries(this.folder);
  }

  /**
   * Checks for damage using metadata only. Unpacking sets the data files' timestamps, so they are
   * meaningless afterwards.
   */
  async #findDamage(
    { files, bytes }: CopySummary,
    note: CopyStatus | undefined,
  ): Promise<string | undefined> {
    const { mtimeMs } = statSync(this.#path("manifest"));
    const found = { files: 0, bytes: 0, isNewer: false };
    const problem = await listFolder(this.#path("data"), (path, stamp) => {
      if (path === "") return;
      const { size, entry } = readStamp(stamp);
      found.files++;
      found.bytes += size;
      found.isNewer ||= note === undefined && Number(entry.mtime) * 1_000 > mtimeMs;
    });
    if (problem !== undefined && pathExistsSync(this.#path("data"))) {
      return `its files cannot be listed: ${problem}`;
    }
    const isSame = found.files === files && found.bytes === bytes && !found.isNewer;
    return isSame ? undefined : "its files were changed or deleted";
  }

  async #fail(id: string, damage: string): Promise<never> {
    await writeCopyStatus(this.folder, { ...(await readCopyStatus(this.folder, id)), id, damage });
    const message = `the copy in ${this.folder} is damaged: ${damage}`;
    throw new TaskAccessError("unavailable", message, { reason: "damaged" });
  }

  #remove(name: string): void {
    rmSync(this.#path(name), { recursive: true, force: true });
  }

  #path(name: string): string {
    return join(this.folder, name);
  }
}
