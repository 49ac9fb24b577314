import { join } from "node:path";
import type { NodeId } from "@waggle/raft";
import { type FileRaftStore, openFileStore } from "@waggle/raft-storage/file";
import { StoreError } from "@waggle/swarm-state/store";
import { misuse } from "./options.ts";
import type { Platform } from "./platform.ts";
import { fieldsOf, isMemberRecord, type MemberRecord } from "./record.ts";

const RECORD_NAME = "member.json";
const RECORD_VERSION = 1;
/** The folders of logs, and the files of a log that is directly in the directory. */
const LOG_NAME = /^(?:member-\d+|log-\w+\.wal)$/;

/** A member's locked directory: `member.json`, and a folder `member-ID` with the log of each id. */
export class Directory {
  readonly path: string;
  readonly #disk: Platform["disk"];
  readonly #unlock: () => Promise<void>;
  #saving: Promise<unknown> = Promise.resolve();

  private constructor(path: string, disk: Platform["disk"], unlock: () => Promise<void>) {
    this.path = path;
    this.#disk = disk;
    this.#unlock = unlock;
  }

  /** @throws RaftStoreError `locked`; errors of the disk. */
  static async open(path: string, disk: Platform["disk"]): Promise<Directory> {
    await disk.vfs.makeDirectory(path);
    return new Directory(path, disk, await disk.vfs.lock(path));
  }

  /**
   * Reads the record of the member with this name. Resolves to undefined if there is none.
   * @throws StoreError `misuse` for the record of another member, `damaged`.
   */
  async load(name: string): Promise<MemberRecord | undefined> {
    if (!(await this.#disk.vfs.list(this.path)).includes(RECORD_NAME)) return undefined;
    const record = await this.#read();
    if (record.name === name) return record;
    throw misuse(
      `${this.path} has the data of ${record.name}, not of ${name}. Nothing has changed.` +
        " Give each member its own directory",
    );
  }

  /** Returns the path of a log in this directory, if there is any. */
  async findLog(): Promise<string | undefined> {
    const name = (await this.#disk.vfs.list(this.path)).find((each) => LOG_NAME.test(each));
    if (name === undefined) return undefined;
    return name.endsWith(".wal") ? this.path : join(this.path, name);
  }

  logPath(id: NodeId): string {
    return join(this.path, `member-${id}`);
  }

  openLog(id: NodeId, { mustExist }: { readonly mustExist: boolean }): Promise<FileRaftStore> {
    return openFileStore({ ...this.#disk, directory: this.logPath(id), mustExist });
  }

  /** Replaces the record, atomically and durably, after all earlier calls. */
  save(record: MemberRecord): Promise<void> {
    const saved = this.#saving.then(() => this.#write(record));
    this.#saving = Promise.allSettled([saved]);
    return saved;
  }

  async close(): Promise<void> {
    await this.#saving;
    await this.#unlock();
  }

  async #read(): Promise<MemberRecord> {
    const path = join(this.path, RECORD_NAME);
    const file = await this.#disk.vfs.open(path, "read");
    let bytes;
    try {
      bytes = Buffer.alloc(await file.size());
      await file.read(bytes, 0);
    } finally {
      await file.close();
    }
    try {
      const { version, ...record } = fieldsOf(JSON.parse(bytes.toString()));
      if (version === RECORD_VERSION && isMemberRecord(record)) return record;
      throw new TypeError(`it is not a record of version ${RECORD_VERSION}`);
    } catch (cause) {
      throw new StoreError(
        "damaged",
        `${path} is damaged, or from a newer release. Nothing has changed. If a majority of the` +
          ` members runs, move ${this.path} away, and this member joins them again`,
        { cause },
      );
    }
  }

  async #write(record: MemberRecord): Promise<void> {
    const { vfs } = this.#disk;
    const draft = join(this.path, `${RECORD_NAME}.new`);
    const bytes = Buffer.from(`${JSON.stringify({ version: RECORD_VERSION, ...record })}\n`);
    const file = await vfs.open(draft, "create");
    try {
      for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at), at);
      await file.sync();
    } finally {
      await file.close();
    }
    await vfs.rename(draft, join(this.path, RECORD_NAME));
    await vfs.syncDirectory(this.path);
  }
}
