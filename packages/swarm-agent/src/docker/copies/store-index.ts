import { join } from "node:path";
import type { Progress } from "@waggle/swarm-state/internal";
import { pathExistsSync } from "../../system/files.ts";
import { DamagedDatabaseError, Database } from "./database.ts";
import { type CopySummary, type FileRecord, Manifest, readSummary } from "./manifest.ts";
import { type ManifestChange, readManifestRecords } from "./manifest.ts";
import type { CopyEntry } from "./records.ts";

const INDEX_FILE = "index";

const SCHEMA = `
CREATE TABLE state (id TEXT);
CREATE TABLE entries (path TEXT PRIMARY KEY, file INT, json TEXT) WITHOUT ROWID;
CREATE INDEX by_file ON entries (file);
CREATE TABLE files (file INTEGER PRIMARY KEY, size INT, digest TEXT);`;

type FileRow = [file: number, size: number, digest: string];

/**
 * The entries and data files of a store's copy, in a database. With it, a copy reads and writes
 * only what it changes. It is the only record of the rest if the store's manifest `isPartial`.
 */
export class StoreIndex implements Disposable {
  readonly #database: Database;

  private constructor(database: Database) {
    this.#database = database;
  }

  /**
   * Opens the index of the store's copy for reading. Builds it if the manifest is complete, which
   * needs the store's lock.
   * @throws Error if it is damaged, or belongs to another copy.
   */
  static async open(folder: string, summary: CopySummary, progress: Progress): Promise<StoreIndex> {
    try {
      return StoreIndex.#openFor(folder, summary);
    } catch (error) {
      if (!(error instanceof DamagedDatabaseError) || summary.isPartial === true) throw error;
    }
    await StoreIndex.apply(folder, join(folder, "manifest"), progress);
    return StoreIndex.#openFor(folder, summary);
  }

  /** The whole manifest of the store's copy. Needs no lock. @throws Error if it is damaged. */
  static async readAll(folder: string): Promise<Manifest> {
    const path = join(folder, "manifest");
    const summary = await readSummary(path);
    if (summary?.isPartial !== true) return Manifest.read(path);
    using index = StoreIndex.#openFor(folder, summary);
    return index.all(summary);
  }

  /** Makes the index that of the manifest at `path`, durably. Safe to repeat. */
  static async apply(folder: string, path: string, progress: Progress): Promise<void> {
    const summary = await readSummary(path);
    if (summary === undefined) throw new DamagedDatabaseError("the list of its files is missing");
    const isPartial = summary.isPartial === true;
    const base = isPartial ? await readSummary(join(folder, "manifest")) : undefined;
    const baseId = base?.id === summary.base ? indexIdOf(base) : undefined;
    if (!isPartial) Database.remove(join(folder, INDEX_FILE));
    using database = new Database(join(folder, INDEX_FILE));
    database.exec(`BEGIN IMMEDIATE; ${isPartial ? "" : SCHEMA}`);
    if (isPartial && ![baseId, summary.id].includes(idIn(database))) throw otherCopy();
    for await (const change of readManifestRecords(path, summary)) {
      write(database, change);
      progress();
    }
    database.run("INSERT OR REPLACE INTO state (rowid, id) VALUES (1, ?)", summary.id);
    database.exec("COMMIT");
  }

  static #openFor(folder: string, summary: CopySummary): StoreIndex {
    if (!pathExistsSync(join(folder, INDEX_FILE))) throw otherCopy();
    using opened = new DisposableStack();
    const database = opened.use(new Database(join(folder, INDEX_FILE)));
    database.exec("BEGIN");
    if (idIn(database) !== indexIdOf(summary)) throw otherCopy();
    opened.move();
    return new StoreIndex(database);
  }

  file(file: number): FileRecord | undefined {
    const sql = "SELECT file, size, digest FROM files WHERE file = ?";
    return this.#database.all<FileRow>(sql, file).map(fileRecordOf)[0];
  }

  /** Up to `count` data files, in the order of their numbers. */
  filesFrom(position: number, count: number): FileRecord[] {
    const sql = "SELECT file, size, digest FROM files ORDER BY file LIMIT ? OFFSET ?";
    return this.#database.all<FileRow>(sql, count, position).map(fileRecordOf);
  }

  /**
   * The part of the manifest that these changes can affect: their paths and data files, the data
   * files of those paths, and all names of those data files.
   */
  partFor(changes: Iterable<ManifestChange>): Manifest {
    const part = new Manifest();
    const files = new Set<number | undefined>();
    const add = ([path, json]: [string, string]): void => {
      const entry = JSON.parse(json) as CopyEntry;
      part.entries.set(path, entry);
      files.add(entry.file);
    };
    for (const change of changes) {
      files.add(change.type === "entry" ? change.entry?.file : change.file);
      if (change.type !== "entry") continue;
      this.#database.each("SELECT path, json FROM entries WHERE path = ?", [change.path], add);
    }
    for (const file of files) {
      const content = file === undefined ? undefined : this.file(file);
      if (content === undefined) continue;
      part.apply(content);
      this.#database.each("SELECT path, json FROM entries WHERE file = ?", [content.file], add);
    }
    return part;
  }

  all({ files }: CopySummary): Manifest {
    const manifest = new Manifest();
    this.#database.each("SELECT file, size, digest FROM files", [], (row: FileRow) =>
      manifest.apply(fileRecordOf(row)),
    );
    const sql = "SELECT path, json FROM entries ORDER BY path";
    this.#database.each(sql, [], ([path, json]: [string, string]) => {
      manifest.entries.set(path, JSON.parse(json) as CopyEntry);
    });
    manifest.forgetUnusedContents();
    if (manifest.files.size !== files) throw otherCopy();
    return manifest;
  }

  [Symbol.dispose](): void {
    this.#database[Symbol.dispose]();
  }
}

/** The id under which the index has this copy. */
export function indexIdOf({ id, sameAs = id }: CopySummary): string {
  return sameAs;
}

function write(database: Database, change: ManifestChange): void {
  if (change.type === "file") {
    const { file, size, digest } = change;
    database.run("INSERT OR REPLACE INTO files VALUES (?, ?, ?)", file, size, digest);
  } else if (change.type === "unused") {
    database.run("DELETE FROM files WHERE file = ?", change.file);
  } else if (change.entry === undefined) {
    database.run("DELETE FROM entries WHERE path = ?", change.path);
  } else {
    const values = [change.path, change.entry.file ?? null, JSON.stringify(change.entry)];
    database.run("INSERT OR REPLACE INTO entries VALUES (?, ?, ?)", ...values);
  }
}

function idIn(database: Database): string {
  return database.all<[string]>("SELECT id FROM state")[0]?.[0] ?? "";
}

function fileRecordOf([file, size, digest]: FileRow): FileRecord {
  return { type: "file", file, size, digest };
}

function otherCopy(): Error {
  return new DamagedDatabaseError("the list of its files is missing, or that of another copy");
}
