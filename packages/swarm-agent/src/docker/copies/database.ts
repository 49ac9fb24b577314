import { rmSync } from "node:fs";
import { DatabaseSync, type SQLInputValue, type SQLOutputValue } from "node:sqlite";
import type { StatementSync } from "node:sqlite";
import { DISK_PROGRAM_TIMEOUT_MS } from "../../limits.ts";
import { systemCodeOf, textOf } from "../../errors.ts";

/**
 * The system's codes for those results of SQLite that say nothing about the content of a database.
 * Every other error counts as damage.
 */
const SYSTEM_CODES: Readonly<Record<number, string>> = {
  5: "EBUSY",
  7: "ENOMEM",
  8: "EROFS",
  10: "EIO",
  13: "ENOSPC",
  14: "EACCES",
};

/** The file of a database was changed, cut or emptied. */
export class DamagedDatabaseError extends Error {}

/** An SQLite database, whose errors have the codes that `node:fs` would give. */
export class Database implements Disposable {
  readonly #path: string;
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  /** Creates the file if it is missing. */
  constructor(path: string) {
    this.#path = path;
    const options = { timeout: DISK_PROGRAM_TIMEOUT_MS, returnArrays: true };
    this.#database = this.#translating(() => new DatabaseSync(path, options));
  }

  /** The journal goes first, or it could be applied to a new database. */
  static remove(path: string): void {
    for (const file of [`${path}-journal`, path]) rmSync(file, { force: true });
  }

  exec(sql: string): void {
    this.#translating(() => this.#database.exec(sql));
  }

  run(sql: string, ...values: SQLInputValue[]): void {
    this.#translating(() => this.#prepared(sql).run(...values));
  }

  all<Row extends readonly SQLOutputValue[]>(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.#translating(() => this.#prepared(sql).all(...values) as unknown as Row[]);
  }

  /** As {@link all}, without holding all rows in memory. */
  each(sql: string, values: SQLInputValue[], visit: (row: never) => void): void {
    this.#translating(() => {
      for (const row of this.#prepared(sql).iterate(...values)) visit(row as never);
    });
  }

  /** Rolls back a transaction that is still open. */
  [Symbol.dispose](): void {
    this.#database[Symbol.dispose]();
  }

  #prepared(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql));
  }

  #translating<T>(call: () => T): T {
    try {
      return call();
    } catch (cause) {
      if (systemCodeOf(cause) !== "ERR_SQLITE_ERROR") throw cause;
      const code = SYSTEM_CODES[(cause as { errcode: number }).errcode & 0xff];
      const message = `${this.#path}: ${textOf(cause)}`;
      if (code === undefined) throw new DamagedDatabaseError(message, { cause });
      throw Object.assign(new Error(message, { cause }), { code });
    }
  }
}
