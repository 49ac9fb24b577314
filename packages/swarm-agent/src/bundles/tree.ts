import {
  chmod,
  chown,
  constants,
  copyFile,
  link,
  mkdir,
  open,
  readdir,
  readlink,
  stat,
  symlink,
} from "node:fs/promises";
import { join, posix } from "node:path";
import { BUNDLE_FILES_MAX } from "@waggle/swarm-state/internal";
import { systemCodeOf, unsupported } from "../errors.ts";
import type { Owner } from "../files/write-owned.ts";
import { isRoot } from "../system/processes.ts";

/**
 * Fills a new folder from a source that is not trusted. Nothing is written through a link or over
 * another entry, and no link leads out. Nobody may write the files. Everybody may read them, unless
 * the source says that they are private.
 *
 * Its methods throw ExecutorError `spec-unsupported` for an entry that breaks these rules, and the
 * errors of the system.
 */
export class SafeTreeWriter {
  readonly #root: string;
  /** The folders created by this writer, which are therefore not symlinks. */
  readonly #folders = new Set<string>(["."]);
  #entries = 0;

  private constructor(root: string) {
    this.#root = root;
  }

  static async create(root: string): Promise<SafeTreeWriter> {
    await makeFolder(root);
    return new SafeTreeWriter(root);
  }

  async addFolder(name: string, access?: Owner): Promise<void> {
    if (!this.#folders.has(name)) await this.#add(name, makeFolder);
    this.#folders.add(name);
    // An agent that is not root must be able to fill the folder, and to delete it.
    if (name !== ".") await keepPrivate(join(this.#root, name), access, isRoot() ? 0 : 0o700);
  }

  addFile(name: string, access: Owner, content: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#add(name, async (path) => {
      await using file = await open(path, "wx");
      for await (const chunk of content) await file.writeFile(chunk);
      await file.chmod((access.mode & 0o100) === 0 ? 0o444 : 0o555);
      await keepPrivate(path, access);
    });
  }

  async addLink(name: string, target: string): Promise<void> {
    // Allow `..` only at the start of a link target: after a component that is itself a symlink, it
    // could lead anywhere.
    const steps = /^(?:\.\.(?:\/|$))*/.exec(target)?.[0] ?? "";
    const rest = target.slice(steps.length).split("/");
    const top = posix.join(posix.dirname(name), steps);
    if (target.startsWith("/") || rest.includes("..") || top.split("/")[0] === "..") {
      throw unsupported(`the link ${name} leads out of the folder`);
    }
    await this.#add(name, (path) => symlink(target, path));
  }

  /** Adds the contents of another tree. On the same file system, both share their files. */
  async addTree(root: string, folder = "."): Promise<void> {
    for (const entry of await readdir(join(root, folder), { withFileTypes: true })) {
      const name = posix.join(folder, entry.name);
      if (entry.isSymbolicLink()) await this.addLink(name, await readlink(join(root, name)));
      else if (entry.isDirectory()) {
        await this.addFolder(name, await stat(join(root, name)));
        await this.addTree(root, name);
      } else await this.#add(name, (path) => linkOrCopy(join(root, name), path));
    }
  }

  async #add(name: string, create: (path: string) => Promise<void>): Promise<void> {
    if (name.split("/").some((part) => ["", ".", ".."].includes(part)) || name.includes("\0")) {
      throw unsupported(`the path ${JSON.stringify(name)} is not inside the folder`);
    }
    if (++this.#entries > BUNDLE_FILES_MAX) {
      throw unsupported(`it has more than ${BUNDLE_FILES_MAX} files`);
    }
    await this.addFolder(posix.dirname(name));
    await create(join(this.#root, name)).catch((cause: unknown) => {
      throw systemCodeOf(cause) === "EEXIST"
        ? unsupported(`it has ${name} twice`, { cause })
        : cause;
    });
  }
}

/** Creates a world-readable folder, regardless of the agent's umask. */
async function makeFolder(path: string): Promise<void> {
  await mkdir(path, { mode: 0o755 });
  await chmod(path, 0o755);
}

async function linkOrCopy(from: string, to: string): Promise<void> {
  await link(from, to).catch(async () => {
    await copyFile(from, to, constants.COPYFILE_EXCL);
    await keepPrivate(to, await stat(from));
  });
}

/**
 * Applies the mode of an entry that is not world-readable, without write permission. When running
 * as root, also applies its owner.
 */
async function keepPrivate(path: string, access: Owner | undefined, added = 0): Promise<void> {
  if (access === undefined || (access.mode & 0o004) !== 0) return;
  if (isRoot()) await chown(path, access.uid, access.gid);
  await chmod(path, (access.mode & 0o551) | 0o400 | added);
}
