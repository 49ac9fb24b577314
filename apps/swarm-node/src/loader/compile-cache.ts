import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { codeOf } from "../errors.ts";

const DIGEST_BYTES = 32;
const WRITABLE_BY_OTHERS = 0o022;
const STICKY = 0o1000;
const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = fs.constants;

/**
 * V8's compiled code for the files of the bundle. V8 runs such code without checking it, so an
 * entry starts with a digest of the code, its source and the Node.js release. An entry that does
 * not match, or that another user could have written, counts as absent.
 *
 * The program works without the cache, so a failed system call only means a slower start.
 */
export class CompileCache {
  readonly #folder: string;
  readonly #uid: number;

  /**
   * Opens the cache `name` in the folder of the installed program, and creates it if this user may.
   * Returns `undefined` if there is none, or if another user could replace it.
   */
  static open(program: string, name: string): CompileCache | undefined {
    const uid = process.geteuid?.();
    if (uid === undefined) return undefined;
    return unlessSystemError(() => {
      // Whoever can replace the program's folder already controls what its owner runs. But root
      // must not use, or leave its files in, a folder that another user controls.
      if (uid === 0 && !isControlledByRoot(program)) return undefined;
      const folder = join(program, ".cache", name);
      for (const path of [dirname(folder), folder]) {
        if (!fs.existsSync(path)) fs.mkdirSync(path, { mode: 0o755 });
        const stats = fs.lstatSync(path);
        if (!stats.isDirectory() || !isProtected(stats, uid)) return undefined;
      }
      return new CompileCache(folder, uid);
    });
  }

  private constructor(folder: string, uid: number) {
    this.#folder = folder;
    this.#uid = uid;
  }

  /** Returns the code that was stored for exactly this source. */
  read(name: string, source: string): Buffer | undefined {
    return unlessSystemError(() => {
      const file = fs.openSync(join(this.#folder, name), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
      try {
        const stats = fs.fstatSync(file);
        if (!stats.isFile() || !isProtected(stats, this.#uid)) return undefined;
        const entry = fs.readFileSync(file);
        const code = entry.subarray(DIGEST_BYTES);
        return digestOf(source, code).equals(entry.subarray(0, DIGEST_BYTES)) ? code : undefined;
      } finally {
        fs.closeSync(file);
      }
    });
  }

  /** Replaces an entry. An interrupted or concurrent write at worst leaves a wrong digest. */
  write(name: string, source: string, serialize: () => Buffer): void {
    unlessSystemError(() => {
      const path = join(this.#folder, name);
      fs.rmSync(path, { force: true, recursive: true });
      const file = fs.openSync(path, "wx", 0o644);
      try {
        const code = serialize();
        fs.writevSync(file, [digestOf(source, code), code]);
      } finally {
        fs.closeSync(file);
      }
    });
  }

  /** Removes the entries for files that `bundle` does not have, which are those of other builds. */
  prune(bundle: string): void {
    unlessSystemError(() => {
      const current = new Set(fs.readdirSync(bundle));
      for (const name of fs.readdirSync(this.#folder)) {
        if (!current.has(name)) fs.rmSync(join(this.#folder, name), { force: true });
      }
    });
  }
}

/** Whether only this user and root can write the file. The mode reflects an ACL too. */
function isProtected(stats: fs.Stats, uid: number): boolean {
  return (stats.uid === uid || stats.uid === 0) && (stats.mode & WRITABLE_BY_OTHERS) === 0;
}

/** Whether only root can change the folder, or replace it or one of its parents. */
function isControlledByRoot(folder: string): boolean {
  for (let path = folder; ; path = dirname(path)) {
    const stats = fs.lstatSync(path);
    // In a folder such as /tmp, users cannot rename or remove the entries of root.
    const isSticky = path !== folder && stats.uid === 0 && (stats.mode & STICKY) !== 0;
    if (!stats.isDirectory() || !(isProtected(stats, 0) || isSticky)) return false;
    if (path === dirname(path)) return true;
  }
}

function digestOf(source: string, code: Buffer): Buffer {
  const runtime = `${process.version} ${process.arch} ${source.length}\n`;
  return createHash("sha256").update(runtime).update(source).update(code).digest();
}

function unlessSystemError<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if (/^E[A-Z]+$|^ERR_FS_/.test(codeOf(error))) return undefined;
    throw error;
  }
}
