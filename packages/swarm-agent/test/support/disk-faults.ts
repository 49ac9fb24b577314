// Records the file operations of this process in a folder, and fails one of them.
import childProcess from "node:child_process";
import fs from "node:fs";
import { isBuiltin, syncBuiltinESMExports } from "node:module";
import { relative } from "node:path";
import { expect } from "vitest";
import { loadLibc } from "../../src/system/libc.ts";
import { findUnsynced, type SyncRule } from "./sync-order.ts";

type Call = (...args: unknown[]) => unknown;

/** The functions of `node:fs`, without `Sync`, by the verb that the trace has for them. */
const VERBS = {
  read: "access exists fstat lstat open opendir read readdir readFile realpath stat statfs",
  write: "appendFile chmod ftruncate utimes write writeFile",
  remove: "rm rmdir unlink",
  mkdir: "mkdir",
  rename: "rename",
};

const PROGRAM_VERBS: Record<string, string> = { sync: "syncfs", rm: "remove" };

/** A disk whose syncs are only recorded, which keeps tests fast. */
export class FaultyDisk {
  /**
   * Such as `write a/b` or `rename a/b a/c`, with paths below the root. It lacks the failed
   * operation.
   */
  readonly trace: string[] = [];
  failed: string | undefined;
  readonly #root: string;
  readonly #undo: (() => void)[] = [];
  #fails: (operation: string) => boolean = () => false;
  #isNested = false;

  constructor(root: string) {
    this.#root = root;
  }

  /** Runs `work`. The first operation for which `fails` holds gets `EIO`. */
  async run<T>(work: () => Promise<T>, fails = (_operation: string) => false): Promise<T> {
    this.#fails = fails;
    this.#interceptFiles();
    this.#interceptPrograms();
    this.#interceptSystemCalls();
    syncBuiltinESMExports();
    try {
      return await work();
    } finally {
      for (const undo of this.#undo.splice(0).reverse()) undo();
      syncBuiltinESMExports();
    }
  }

  #interceptFiles(): void {
    for (const [verb, names] of Object.entries(VERBS)) {
      for (const name of names.split(" ")) {
        const record = (args: unknown[]) =>
          this.#record(verb, args.slice(0, verb === "rename" ? 2 : 1));
        this.#replace(fs, `${name}Sync`, (real, args) => {
          const error = record(args);
          if (error === undefined) return this.unobserved(() => real(...args));
          if (name === "exists") return false;
          throw error;
        });
        this.#replace(fs.promises, name, async (real, args) => {
          const error = record(args);
          if (error !== undefined) throw error;
          const result = await real(...args);
          const flushes = (args[2] as { flush?: boolean } | undefined)?.flush === true;
          const syncError = flushes ? this.#record("fsync", [args[0]]) : undefined;
          if (syncError !== undefined) throw syncError;
          if (name === "open") this.#interceptHandle(result as object, args[0]);
          return result;
        });
      }
    }
    this.#replace(fs, "createReadStream", (real, args) => {
      const error = this.#record("read", [args[0]]);
      const stream = real(...args) as fs.ReadStream;
      return error === undefined ? stream : stream.destroy(error);
    });
  }

  #interceptHandle(handle: object, path: unknown): void {
    for (const [name, verb] of Object.entries({ sync: "fsync", writeFile: "write" })) {
      this.#replace(handle, name, async (real, args) => {
        const error = this.#record(verb, [path]);
        if (error !== undefined) throw error;
        if (verb === "write") await real(...args);
      });
    }
  }

  #interceptPrograms(): void {
    for (const name of ["spawn", "execFile"]) {
      this.#replace(childProcess, name, (real, [program, args, ...rest]) => {
        const words = args as string[];
        // Without arguments, sync writes all file systems.
        const path =
          words.length === 0 ? this.#root : words.find((word) => word.startsWith(this.#root));
        const error = this.#record(PROGRAM_VERBS[String(program)] ?? String(program), [path]);
        if (error !== undefined) return real("false", [], ...rest);
        if (program !== "sync") return real(program, args, ...rest);
        setImmediate(rest.at(-1) as Call, null, "", "");
        return {};
      });
    }
  }

  #interceptSystemCalls(): void {
    if (process.platform !== "linux" || !isBuiltin("node:ffi")) return;
    this.#replace(loadLibc().functions, "syncfs", (_real, args) => {
      const error = this.#record("syncfs", args);
      if (error !== undefined) throw error;
      return 0;
    });
  }

  /** Runs calls that are a part of another operation, or that stand for another process. */
  unobserved<T>(work: () => T): T {
    const wasNested = this.#isNested;
    this.#isNested = true;
    try {
      return work();
    } finally {
      this.#isNested = wasNested;
    }
  }

  #record(verb: string, files: unknown[]): Error | undefined {
    if (this.#isNested) return undefined;
    const paths = files.map((file) =>
      typeof file === "number" ? fs.readlinkSync(`/proc/self/fd/${file}`) : String(file),
    );
    if (!paths[0]!.startsWith(this.#root)) return undefined;
    const operation = [verb, ...paths.map((path) => relative(this.#root, path) || ".")].join(" ");
    if (this.failed !== undefined || !this.#fails(operation)) {
      this.trace.push(operation);
      return undefined;
    }
    this.failed = operation;
    return Object.assign(new Error(`EIO: ${operation}`), { code: "EIO", syscall: verb });
  }

  /** Node's own modules may keep the replacement, so it passes calls through afterwards. */
  #replace(owner: object, name: string, replacement: (real: Call, args: unknown[]) => unknown) {
    const functions = owner as Record<string, Call | undefined>;
    const real = functions[name];
    if (real === undefined) return;
    let isActive = true;
    functions[name] = (...args) =>
      isActive ? replacement(real.bind(owner), args) : real.apply(owner, args);
    this.#undo.push(() => {
      isActive = false;
      functions[name] = real;
    });
  }
}

interface Trial {
  readonly root: string;
  /** Fails only these operations. Default: all. */
  readonly only?: RegExp;
  readonly reset: () => unknown;
  /** Is repeated if it rejects, as a manager would do. The repetition must succeed. */
  readonly work: () => Promise<unknown>;
  /** Runs between a failure and the repetition. */
  readonly afterFailure?: () => unknown;
  readonly afterSuccess: () => unknown;
  readonly rules: readonly SyncRule[];
}

/** Runs the work without a fault, and then once for each of its file operations, which fails. */
export async function failEachOperation(trial: Trial): Promise<void> {
  for (let position = 0; ; position++) {
    await trial.reset();
    const disk = new FaultyDisk(trial.root);
    const { work } = trial;
    let count = 0;
    const fails = (operation: string) =>
      trial.only?.test(operation) !== false && ++count === position;
    try {
      await disk.run(work, fails).catch(async (error: unknown) => {
        if (disk.failed === undefined) throw error;
        await disk.run(async () => await trial.afterFailure?.());
        await disk.run(work);
      });
      const trace = [...disk.trace, "end"];
      expect(findUnsynced(trace, trial.rules)).toEqual([]);
      // A rule that matches nothing checks nothing.
      for (const pattern of position === 0
        ? trial.rules.flatMap((rule) => [rule.synced, rule.before])
        : []) {
        expect(trace).toContainEqual(expect.stringMatching(pattern));
      }
      await disk.run(async () => await trial.afterSuccess());
    } catch (cause) {
      throw new Error(`with a fault in operation ${position}: ${disk.failed ?? "none"}`, { cause });
    }
    if (position > 0 && disk.failed === undefined) return;
  }
}
