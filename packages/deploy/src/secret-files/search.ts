import { closeSync, openSync, readSync } from "node:fs";
import { readdir, realpath } from "node:fs/promises";
import { basename, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { Project } from "@waggle/compose";
import {
  type IgnoreMatch,
  type IgnoreRule,
  matchRules,
  mayHaveException,
} from "../artifacts/dockerignore.ts";
import type { Deployment } from "../deployment.ts";
import { aborted } from "../errors.ts";
import { SECRET_SEARCH_BYTES_MAX, SECRET_SEARCH_FILES_MAX } from "../limits.ts";
import { recognize, type Secret } from "./recognize.ts";
import { readRecordedFiles } from "./record.ts";

/** Large folders that tools fill. The keys in them are those of other projects' tests. */
const NOT_SEARCHED = new Set([".git", "node_modules", "site-packages"]);

/** The names of the files that are read even in the depths of a large folder. */
const TELLING_NAME = /^\.env\b|(?:\.env|\.pem|\.backup|key|credentials|token)$/;

/** Small files are read fastest synchronously. Other work gets a turn after this many. */
const READS_PER_TURN = 200;

/** A secret file in a folder. */
export interface SecretFile extends Secret {
  /** Relative to the folder. */
  readonly name: string;
  /** Whether the Compose project reads it, as a secret or for variables. */
  readonly isInProject: boolean;
}

/** Finds the secret files in the folders of a project. Skips what it cannot read. */
export class SecretSearch {
  readonly #signal: AbortSignal;
  readonly #known: KnownFiles;
  readonly #buffer = Buffer.alloc(SECRET_SEARCH_BYTES_MAX);
  /** Services often share a folder. */
  readonly #byContent = new Map<string, Secret | undefined>();

  private constructor(signal: AbortSignal, known: KnownFiles) {
    this.#signal = signal;
    this.#known = known;
  }

  static async open({ env, signal }: Deployment, { model, files }: Project): Promise<SecretSearch> {
    const secrets = Object.values(model.secrets ?? {}).flatMap(({ file }) => file ?? []);
    return new SecretSearch(signal, {
      recorded: await readRecordedFiles(env),
      secrets: await realPathsOf(secrets),
      loaded: await realPathsOf(files),
    });
  }

  /** Searches a folder, except for what the rules of a `.dockerignore` exclude. */
  async find(folder: string, rules: readonly IgnoreRule[] = []): Promise<SecretFile[]> {
    const { recorded, secrets, loaded } = this.#known;
    const root = await realpath(folder).catch(() => folder);
    const found: SecretFile[] = [];
    let reads = 0;
    for await (const names of listBreadthFirst(root, rules)) {
      if (this.#signal.aborted) throw aborted();
      for (const name of names) {
        const path = `${root}/${name}`;
        const isKnown = recorded.has(path) || secrets.has(path);
        const isInProject = secrets.has(path) || loaded.has(path);
        const isTelling = isKnown || isInProject || TELLING_NAME.test(basename(name));
        if (reads >= SECRET_SEARCH_FILES_MAX && !isTelling) continue;
        reads += 1;
        if (reads % READS_PER_TURN === 0) await setImmediate();
        const content = this.#recognize(path);
        const use = secrets.has(path) ? "a secret of the project" : "used as a secret before";
        const secret = isKnown && (!content || content.isSuspected) ? { what: use } : content;
        if (secret !== undefined) found.push({ ...secret, name, isInProject });
      }
    }
    return found;
  }

  #recognize(path: string): Secret | undefined {
    if (!this.#byContent.has(path)) {
      const isEnvFile = this.#known.loaded.has(path);
      this.#byContent.set(path, recognize(this.#readStart(path), basename(path), isEnvFile));
    }
    return this.#byContent.get(path);
  }

  #readStart(path: string): Buffer {
    let descriptor: number | undefined;
    try {
      descriptor = openSync(path, "r");
      return this.#buffer.subarray(0, readSync(descriptor, this.#buffer));
    } catch {
      return Buffer.alloc(0);
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }
}

/** Real paths. */
interface KnownFiles {
  /** Earlier commands have used them as secrets. */
  readonly recorded: ReadonlySet<string>;
  /** The sources of the project's `secrets`. */
  readonly secrets: ReadonlySet<string>;
  /** The Compose files, and those with variables or labels. */
  readonly loaded: ReadonlySet<string>;
}

async function realPathsOf(paths: readonly string[]): Promise<Set<string>> {
  return new Set(await Promise.all(paths.map((path) => realpath(path).catch(() => path))));
}

/** Yields the regular files of each folder, by their names relative to `root`. */
async function* listBreadthFirst(
  root: string,
  rules: readonly IgnoreRule[],
): AsyncGenerator<string[]> {
  const folders: { readonly prefix: string; readonly parent?: IgnoreMatch }[] = [{ prefix: "" }];
  for (const { prefix, parent } of folders) {
    const files: string[] = [];
    const entries = await readdir(join(root, prefix), { withFileTypes: true }).catch(() => []);
    for (const entry of entries) {
      const name = prefix + entry.name;
      const match = matchRules(rules, name, parent);
      if (entry.isFile() && !match.isIgnored) files.push(name);
      if (!entry.isDirectory() || NOT_SEARCHED.has(entry.name)) continue;
      if (!match.isIgnored || mayHaveException(rules, name)) {
        folders.push({ prefix: `${name}/`, parent: match });
      }
    }
    yield files;
  }
}
