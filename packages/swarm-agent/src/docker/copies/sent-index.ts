import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { importRecordIndex } from "../../migrations/record-index.ts";
import { pathExistsSync } from "../../system/files.ts";
import type { DataFileState } from "./blocks.ts";
import { Database } from "./database.ts";
import { isDamage, readRecords } from "./records.ts";
import { type EntryStat, readStamp } from "./stamps.ts";

const INDEX_FILE = "index-1";

/** `earlier_*` has the rows that the last copy has replaced, with nulls for those that it added. */
const SCHEMA = `
CREATE TABLE state (json TEXT);
CREATE TABLE entries (key TEXT PRIMARY KEY, stamp TEXT, inode TEXT, is_sure INT) WITHOUT ROWID;
CREATE INDEX by_inode ON entries (inode);
CREATE INDEX unsure ON entries (key) WHERE NOT is_sure;
CREATE TABLE contents (key TEXT PRIMARY KEY, file INT, path TEXT, hashes BLOB);
CREATE TABLE earlier_entries (key TEXT PRIMARY KEY, stamp, inode, is_sure) WITHOUT ROWID;
CREATE TABLE earlier_contents (key TEXT PRIMARY KEY, file, path, hashes);`;

/** The columns of each table, after its key. */
const COLUMNS = { entries: ["stamp", "inode", "is_sure"], contents: ["file", "path", "hashes"] };

/** An entry as last sent to the copy store. */
export interface SentEntry {
  readonly stamp: string;
  /** Whether every later change alters the stamp. If not, the entry is read again. */
  readonly isSure: boolean;
}

/** The data file that has the content of an inode. */
export interface SentContent extends DataFileState {
  readonly inode: string;
  /** The last name that it was sent for. */
  readonly path: string;
}

interface IndexState {
  /** The copy that the index describes. */
  readonly id: string;
  readonly volumes: readonly string[];
  readonly entries: number;
  readonly lastFile: number;
  /** The copy that the store still has, if the last one has not arrived. */
  readonly earlier?: IndexState | undefined;
}

const EMPTY: IndexState = { id: "", volumes: [], entries: 0, lastFile: 0 };

/**
 * The sender's index of what a copy store already contains. It is only a cache: without it, a full
 * copy is sent. Changes last only after {@link commit}.
 */
export class SentIndex implements Disposable {
  /** The copy that the index described when it was opened. Empty for a new index. */
  readonly base: IndexState;
  /** The number of entries. */
  size: number;
  readonly #database: Database;
  #lastFile: number;
  /** The inodes that have lost a name. */
  readonly #unlinked = new Set<string>();

  private constructor(database: Database, base: IndexState) {
    this.#database = database;
    this.base = { ...base, earlier: undefined };
    this.size = base.entries;
    this.#lastFile = base.lastFile;
  }

  /**
   * Opens the index of the copy `base`, or an empty one if that is missing or damaged. Deletes all
   * else in the folder.
   */
  static async open(folder: string, base: string): Promise<SentIndex> {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const names = readdirSync(folder).filter((name) => !name.startsWith(INDEX_FILE));
    const path = join(folder, INDEX_FILE);
    if (names.includes(base)) {
      using index = SentIndex.#create(path);
      await importRecordIndex(readRecords(join(folder, base)), base, index).catch(
        (error: unknown) => {
          if (!isDamage(error)) throw error;
        },
      );
    }
    for (const name of names) rmSync(join(folder, name), { recursive: true, force: true });
    return SentIndex.#resume(path, base) ?? SentIndex.#create(path);
  }

  /** Deletes the index, so that the next copy is a full one. */
  static remove(folder: string): void {
    Database.remove(join(folder, INDEX_FILE));
  }

  static #resume(path: string, base: string): SentIndex | undefined {
    if (base === "" || !pathExistsSync(path)) return undefined;
    using opened = new DisposableStack();
    try {
      const database = opened.use(new Database(path));
      database.exec("BEGIN IMMEDIATE");
      const [[json] = [""]] = database.all<[string]>("SELECT json FROM state");
      const latest = JSON.parse(json) as IndexState;
      const state = [latest, latest.earlier].find((each) => each?.id === base);
      if (state === undefined) return undefined;
      for (const [table, [column]] of Object.entries(COLUMNS)) {
        if (state !== latest) {
          database.exec(`DELETE FROM ${table} WHERE key IN (SELECT key FROM earlier_${table});
            INSERT INTO ${table} SELECT * FROM earlier_${table} WHERE ${column} IS NOT NULL`);
        }
        database.exec(`DELETE FROM earlier_${table} WHERE true`);
      }
      opened.move();
      return new SentIndex(database, state);
    } catch (error) {
      if (!isDamage(error)) throw error;
      return undefined;
    }
  }

  static #create(path: string): SentIndex {
    Database.remove(path);
    using opened = new DisposableStack();
    const database = opened.use(new Database(path));
    database.exec(`BEGIN IMMEDIATE; ${SCHEMA}`);
    opened.move();
    return new SentIndex(database, EMPTY);
  }

  get(path: string): SentEntry | undefined {
    const sql = "SELECT stamp, is_sure FROM entries WHERE key = ?";
    const [row] = this.#database.all<[string, number]>(sql, path);
    return row && { stamp: row[0], isSure: row[1] === 1 };
  }

  /** An entry, and all that is below it. */
  tree(path: string): Map<string, SentEntry> {
    const entries = new Map<string, SentEntry>();
    // The digit 0 follows the slash.
    const sql = `SELECT key, stamp, is_sure FROM entries WHERE key = ?1 UNION ALL
      SELECT key, stamp, is_sure FROM entries WHERE key > ?1 || '/' AND key < ?1 || '0'`;
    this.#database.each(sql, [path], ([key, stamp, isSure]: [string, string, number]) => {
      entries.set(key, { stamp, isSure: isSure === 1 });
    });
    return entries;
  }

  pathsOf(inode: string): string[] {
    return this.#database.all<[string]>("SELECT key FROM entries WHERE inode = ?", inode).flat();
  }

  unsurePaths(): string[] {
    return this.#database.all<[string]>("SELECT key FROM entries WHERE NOT is_sure").flat();
  }

  /** Without `entry`, it removes the path. */
  set(path: string, entry?: SentEntry): void {
    const last = this.get(path);
    if (last !== undefined) this.#unlinked.add(readStamp(last.stamp).inode);
    this.size += Number(entry !== undefined) - Number(last !== undefined);
    const values = entry && [entry.stamp, readStamp(entry.stamp).inode, Number(entry.isSure)];
    this.#write("entries", path, values);
  }

  /**
   * Returns the data file that stores a file's content, or allocates a new one. A renamed file
   * keeps its data file. A file that replaced another inherits that one's data file, because
   * programs often save by writing and renaming. Pass it to {@link setContent} after reading it.
   * @param changed - The inodes of all changed entries.
   */
  contentOf(path: string, { inode }: EntryStat, changed: ReadonlySet<string>): SentContent {
    const content = this.#contentOf(inode) ??
      this.#takeFromReplacedFile(path, changed) ?? { file: ++this.#lastFile, hashes: "" };
    return { ...content, inode, path };
  }

  setContent({ inode, file, path, hashes }: SentContent): void {
    this.#lastFile = Math.max(this.#lastFile, file);
    this.#write("contents", inode, [file, path, Buffer.from(hashes, "latin1")]);
  }

  /** Makes this the index of the copy `id`, durably. It can still go back to its base. */
  commit(id: string, volumes: readonly string[]): void {
    // The store deletes the data files that have no name.
    for (const inode of this.#unlinked) {
      const isFile = (path: string): boolean => this.get(path)?.stamp.startsWith("f") === true;
      if (!this.pathsOf(inode).some(isFile)) this.#write("contents", inode, undefined);
    }
    const earlier = this.base.id === "" ? undefined : this.base;
    const state = { id, volumes, entries: this.size, lastFile: this.#lastFile, earlier };
    const json = JSON.stringify(state satisfies IndexState);
    this.#database.run("INSERT OR REPLACE INTO state (rowid, json) VALUES (1, ?)", json);
    this.#database.exec("COMMIT");
  }

  [Symbol.dispose](): void {
    this.#database[Symbol.dispose]();
  }

  #contentOf(inode: string): SentContent | undefined {
    const sql = "SELECT file, path, hashes FROM contents WHERE key = ?";
    const [row] = this.#database.all<[number, string, Uint8Array<ArrayBuffer>]>(sql, inode);
    if (row === undefined) return undefined;
    return { inode, file: row[0], path: row[1], hashes: Buffer.from(row[2]).toString("latin1") };
  }

  /**
   * Takes the content of the file that had this path, unless that file may still exist under
   * another name.
   */
  #takeFromReplacedFile(path: string, changed: ReadonlySet<string>): SentContent | undefined {
    const sent = this.get(path);
    if (sent === undefined) return undefined;
    const { inode, links } = readStamp(sent.stamp);
    const content = this.#contentOf(inode);
    const isGone = links === 1 && !changed.has(inode) && content?.path === path;
    if (!isGone) return undefined;
    this.#write("contents", inode, undefined);
    return content;
  }

  /** Sets or deletes a row, and keeps the one that the base has. */
  #write(
    table: keyof typeof COLUMNS,
    key: string,
    values: (string | number | Buffer)[] | undefined,
  ): void {
    if (this.base.id !== "") {
      const sql = `INSERT OR IGNORE INTO earlier_${table}
        SELECT ?1, ${COLUMNS[table].join()} FROM (SELECT 1) LEFT JOIN ${table} ON key = ?1`;
      this.#database.run(sql, key);
    }
    if (values === undefined) this.#database.run(`DELETE FROM ${table} WHERE key = ?`, key);
    else this.#database.run(`INSERT OR REPLACE INTO ${table} VALUES (?, ?, ?, ?)`, key, ...values);
  }
}
