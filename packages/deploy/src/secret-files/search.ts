import { closeSync, constants, openSync, readSync } from "node:fs";
import { readdir, realpath } from "node:fs/promises";
import { basename, join, relative } from "node:path";
import { setImmediate } from "node:timers/promises";
import {
  codeOf,
  configurationFolder,
  CREDENTIAL_FILES,
  credentialsFolder,
  type Environment,
} from "@waggle/client/internal";
import type { Project } from "@waggle/compose";
import {
  type IgnoreMatch,
  type IgnoreRule,
  matchRules,
  mayHaveException,
} from "../artifacts/dockerignore.ts";
import type { Deployment } from "../deployment.ts";
import { aborted } from "../errors.ts";
import { SECRET_SEARCH_BYTES_MAX } from "../limits.ts";
import { ignoreAbsence } from "../absence.ts";
import { hasEnvName, recognize, type Secret } from "./recognize.ts";
import { readRecordedFiles, recordOf } from "./record.ts";

/** Large folders that tools fill. The keys in them are those of other projects' tests. */
const NOT_SEARCHED =
  /(?:^|\/)(?:node_modules|site-packages|\.git\/(?:.*\/)?(?:lfs|logs|objects|refs))$/;

/** Small files are read fastest synchronously. Other work gets a turn after this many. */
const READS_PER_TURN = 200;

/** A secret file in a folder. */
export interface SecretFile extends Secret {
  /** Relative to the folder. */
  readonly name: string;
  /** The real path. */
  readonly path: string;
  /** Whether the Compose project reads it, as a secret or for variables. */
  readonly isInProject: boolean;
  /** Whether it is of a kind that projects commit as a sample: an environment file, or a key. */
  readonly mayBeSample?: boolean;
}

/** Finds the secret files in the folders of a project. */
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

  static async open(
    { env, signal, emit }: Deployment,
    { model, files }: Project,
  ): Promise<SecretSearch> {
    const secrets = Object.values(model.secrets ?? {}).flatMap(({ file }) => file ?? []);
    const warn = (error: unknown, path: string, what: string): string[] => {
      const message = `Warning: ${path} could not be read (${codeOf(error)}), so ${what} are recognized only by their content`;
      emit({ type: "warning", message });
      return [];
    };
    const recorded = await readRecordedFiles(env).catch((error: unknown) =>
      warn(error, recordOf(env), "files that you have used as secrets"),
    );
    const keys = await contextKeysOf(env).catch((error: unknown) =>
      warn(error, credentialsFolder("", env), "the keys of your contexts"),
    );
    return new SecretSearch(signal, {
      recorded: new Set(recorded),
      keys: await realPathsOf(keys),
      secrets: await realPathsOf(secrets),
      loaded: await realPathsOf(files),
    });
  }

  /**
   * Searches a folder, except for what the rules of a `.dockerignore` exclude. What cannot be read
   * cannot be built or packed either.
   */
  async find(folder: string, rules: readonly IgnoreRule[] = []): Promise<SecretFile[]> {
    const root = await realPathOf(folder);
    const found: SecretFile[] = [];
    let reads = 0;
    for await (const names of listBreadthFirst(root, rules)) {
      if (this.#signal.aborted) throw aborted();
      for (const name of names) {
        reads += 1;
        if (reads % READS_PER_TURN === 0) await setImmediate();
        const secret = this.#describe(`${root}/${name}`);
        if (secret !== undefined) found.push({ ...secret, name });
      }
    }
    return found;
  }

  /** The secret files of the project that are known without a search. */
  async known(directory: string): Promise<SecretFile[]> {
    const { recorded, secrets, loaded } = this.#known;
    const root = await realPathOf(directory);
    const own = [...recorded, `${root}/.git/config`].filter((path) => path.startsWith(`${root}/`));
    return [...new Set([...own, ...secrets, ...loaded])].flatMap((path) => {
      const secret = this.#describe(path);
      return secret === undefined ? [] : { ...secret, name: relative(root, path) };
    });
  }

  /** Combines what the content of a file shows with what is known of its path. */
  #describe(path: string): Omit<SecretFile, "name"> | undefined {
    const content = this.#recognize(path);
    const { recorded, keys, secrets, loaded } = this.#known;
    const isInProject = secrets.has(path) || loaded.has(path);
    if (content?.isOwn === true) return { ...content, path, isInProject };
    if (keys.has(path)) return { what: "the key of a context", isOwn: true, path, isInProject };
    const isKnown = recorded.has(path) || secrets.has(path);
    const use = secrets.has(path) ? "a secret of the project" : "used as a secret before";
    const secret = isKnown && (!content || content.isSuspected) ? { what: use } : content;
    const mayBeSample = content?.isSuspected ?? (loaded.has(path) || hasEnvName(basename(path)));
    return secret && { ...secret, path, isInProject, mayBeSample };
  }

  #recognize(path: string): Secret | undefined {
    return this.#byContent.getOrInsertComputed(path, () => {
      const start = readStart(path, this.#buffer);
      return recognize(start, basename(path), this.#known.loaded.has(path));
    });
  }
}

/** The first bytes of a regular file. Empty if it cannot be read. */
export function readStart(
  path: string,
  buffer: Buffer = Buffer.alloc(SECRET_SEARCH_BYTES_MAX),
): Buffer {
  let descriptor: number | undefined;
  try {
    // A project may have read a pipe. Opening it must not block, and a read at a position fails.
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    return buffer.subarray(0, readSync(descriptor, buffer, { position: 0 }));
  } catch (error) {
    ignoreUnshippable(error);
    return Buffer.alloc(0);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Real paths. */
interface KnownFiles {
  /** Earlier commands have used them as secrets. */
  readonly recorded: ReadonlySet<string>;
  /** The private keys of this user's contexts. */
  readonly keys: ReadonlySet<string>;
  /** The sources of the project's `secrets`. */
  readonly secrets: ReadonlySet<string>;
  /** The Compose files, and those with variables or labels. */
  readonly loaded: ReadonlySet<string>;
}

/** The keys of this user's contexts. By their content, they could be any private keys. */
async function contextKeysOf(env: Environment): Promise<string[]> {
  if (configurationFolder(env) === undefined) return [];
  const names = (await readdir(credentialsFolder("", env)).catch(ignoreAbsence)) ?? [];
  return names.map((name) => join(credentialsFolder(name, env), CREDENTIAL_FILES.key));
}

export async function realPathsOf(paths: readonly string[]): Promise<Set<string>> {
  return new Set(await Promise.all(paths.map(realPathOf)));
}

async function realPathOf(path: string): Promise<string> {
  return (await realpath(path).catch(ignoreUnshippable)) ?? path;
}

/** Yields the regular files of each folder, by their names relative to `root`. */
async function* listBreadthFirst(
  root: string,
  rules: readonly IgnoreRule[],
): AsyncGenerator<string[]> {
  const folders: { readonly prefix: string; readonly parent?: IgnoreMatch }[] = [{ prefix: "" }];
  for (const { prefix, parent } of folders) {
    const files: string[] = [];
    const entries = await readdir(join(root, prefix), { withFileTypes: true }).catch(
      ignoreUnshippable,
    );
    for (const entry of entries ?? []) {
      const name = prefix + entry.name;
      const match = matchRules(rules, name, parent);
      if (entry.isFile() && !match.isIgnored) files.push(name);
      if (!entry.isDirectory() || NOT_SEARCHED.test(name)) continue;
      if (!match.isIgnored || mayHaveException(rules, name)) {
        folders.push({ prefix: `${name}/`, parent: match });
      }
    }
    yield files;
  }
}

/** The path is gone, forbidden, or not of the expected kind. A build cannot read it either. */
const UNSHIPPABLE = new Set("ENOENT ENOTDIR EISDIR ELOOP ESPIPE ENXIO EACCES EPERM".split(" "));

/** After any other error, such as `EMFILE`, the build might still ship what was not searched. */
export function ignoreUnshippable(error: unknown): undefined {
  if (!UNSHIPPABLE.has(codeOf(error))) throw error;
}
