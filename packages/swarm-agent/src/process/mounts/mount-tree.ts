import { chmod, chown, mkdir, readdir, readlink, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startFailed, textOf } from "../../errors.ts";
import { isWithin } from "../../system/mount-table.ts";
import { MIRRORED_ENTRIES_MAX } from "../limits.ts";
import { type ResolvedPath, resolveInRoot } from "../paths.ts";
import { quote, type Shell } from "../shell.ts";

/**
 * Mirrors of these folders stay writable: programs need that, and nobody expects files to last
 * there.
 */
const TEMPORARY_FOLDERS = /^\/(?:run(?:\/.*)?|tmp|var\/tmp|dev\/shm)$/;

/** A file or folder to mount. */
export interface BindMount {
  /** A path of the node, or one from {@link MountTree.newPath}. */
  readonly source: string;
  readonly target: string;
  readonly isFolder: boolean;
  /** Options of `mount`. */
  readonly options: readonly string[];
  /** Whether `source` is a new, empty folder in memory, in which mount points may be created. */
  readonly isOwn?: boolean;
}

/**
 * Builds the file system of a task in a new mount namespace: a copy of the node's mounts, with more
 * on top. It changes no file of the node. A mount point that the node lacks is created in a
 * *mirror* of its parent: a folder in memory, into which all entries of the parent are mounted.
 */
export class MountTree {
  /** Runs in the namespace, and keeps it alive. */
  readonly #shell: Shell;
  /** Becomes the task's root. */
  readonly #root: string;
  /** A tmpfs that only the namespace has. */
  readonly #memory: string;
  /** For each folder of the task in which we may create mount points: its path below `#memory`. */
  readonly #ownFolders = new Map<string, string>();
  #paths = 0;

  private constructor(shell: Shell, folder: string) {
    this.#shell = shell;
    this.#root = join(folder, "root");
    this.#memory = join(folder, "memory");
  }

  /** `folder` gets two empty folders. Its path must be free of symbolic links. */
  static async create(shell: Shell, folder: string): Promise<MountTree> {
    const tree = new MountTree(shell, folder);
    for (const path of [tree.#root, tree.#memory]) await mkdir(path, { recursive: true });
    await tree.#mount("--rbind", "/", tree.#root);
    await tree.#mount("-t", "tmpfs", "-o", "mode=700,nosuid,nodev", "tmpfs", tree.#memory);
    return tree;
  }

  /** An unused path in memory. */
  newPath(): string {
    this.#paths += 1;
    return join(this.#memory, String(this.#paths));
  }

  /** Converts a path of the namespace to one that the agent can use. */
  fromAgent(path: string): string {
    return `/proc/${this.#shell.pid}/root${path}`;
  }

  /** Mounts a new tmpfs, and returns its path. */
  async newTmpfs(options: readonly string[]): Promise<string> {
    const path = this.newPath();
    await mkdir(this.fromAgent(path));
    await this.#mount("-t", "tmpfs", "-o", options.join(","), "tmpfs", path);
    return path;
  }

  /**
   * Adds a bind mount. Call it for parents before their children.
   * @throws ExecutorError `start-failed`.
   */
  async bind({ source, target, isFolder, options, isOwn = false }: BindMount): Promise<void> {
    try {
      const point = await this.#provideMountPoint(target, isFolder);
      await this.#mount("-o", options.join(","), source, join(this.#root, point));
      for (const folder of this.#ownFolders.keys()) {
        if (isWithin(folder, point)) this.#ownFolders.delete(folder);
      }
      if (isOwn) this.#ownFolders.set(point, source);
    } catch (cause) {
      throw startFailed(`could not mount ${target}: ${textOf(cause)}`, cause);
    }
  }

  /** Makes the tree the root of every process that enters the namespace from now on. */
  async finish(): Promise<void> {
    await this.#mount("--move", this.#root, "/");
  }

  async #provideMountPoint(target: string, isFolder: boolean): Promise<string> {
    const resolved = await resolveInRoot(this.fromAgent(this.#root), target);
    const { existing, stats, missing } = resolved;
    if (missing.length === 0) {
      if (existing === "/") throw new Error("it is the root folder");
      if (stats.isDirectory() === isFolder) return existing;
      throw new Error(`it is a ${isFolder ? "file" : "folder"} on this node`);
    }
    let own = this.#ownFolders.get(existing) ?? (await this.#mirror(resolved));
    let point = existing;
    for (const [index, name] of missing.entries()) {
      own = join(own, name);
      point = join(point, name);
      if (index === missing.length - 1 && !isFolder) {
        await writeFile(this.fromAgent(own), "");
      } else {
        await this.#createFolder(own, 0o755);
        this.#ownFolders.set(point, own);
      }
    }
    return point;
  }

  /** Covers a folder with its mirror, and returns the mirror's path in memory. */
  async #mirror({ existing: folder, stats }: ResolvedPath): Promise<string> {
    const original = join(this.#root, folder);
    const entries = await readdir(this.fromAgent(original), { withFileTypes: true });
    if (entries.length > MIRRORED_ENTRIES_MAX) {
      throw new Error(
        `it does not exist, and ${folder} has more than ${MIRRORED_ENTRIES_MAX} entries: create it on the node`,
      );
    }
    const mirror = this.newPath();
    await this.#createFolder(mirror, stats.mode);
    // In a user namespace, the owner may have no id.
    await chown(this.fromAgent(mirror), stats.uid, stats.gid).catch(() => undefined);
    let table = "";
    for (const entry of entries) {
      const [from, to] = [join(original, entry.name), join(mirror, entry.name)];
      if (entry.isSymbolicLink()) {
        // Entries can be deleted at any time. `nofail` below allows the same.
        const link = await readlink(this.fromAgent(from)).catch(() => undefined);
        if (link !== undefined) await symlink(link, this.fromAgent(to));
        continue;
      }
      await (entry.isDirectory() ? mkdir(this.fromAgent(to)) : writeFile(this.fromAgent(to), ""));
      table += `${escapeForFstab(from)} ${escapeForFstab(to)} none rbind,nofail 0 0\n`;
    }
    const tableFile = this.newPath();
    await writeFile(this.fromAgent(tableFile), table);
    await this.#mount("--all", "--fstab", tableFile);
    await this.#mount("--rbind", mirror, original);
    // A new file in the mirror would be lost with the task. An error is better.
    if (!TEMPORARY_FOLDERS.test(folder)) await this.#mount("-o", "remount,bind,ro", original);
    this.#ownFolders.set(folder, mirror);
    return mirror;
  }

  /** Creates a folder with exactly this mode, regardless of the agent's umask. */
  async #createFolder(path: string, mode: number): Promise<void> {
    await mkdir(this.fromAgent(path));
    await chmod(this.fromAgent(path), mode);
  }

  async #mount(...args: readonly string[]): Promise<void> {
    await this.#shell.run(quote("mount", "--no-mtab", ...args));
  }
}

function escapeForFstab(path: string): string {
  return path.replaceAll(
    /[ \t\n\r\\]/g,
    (c) => `\\${c.charCodeAt(0).toString(8).padStart(3, "0")}`,
  );
}
