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
 * Files that are created at the same time. One after the other, each call wakes a thread and then
 * the event loop, which takes twice as much CPU time as the work.
 */
const BATCH_FILES = 32;

/** A larger file is written while it arrives. */
const BATCHED_FILE_BYTES_MAX = 64 * 1024;

/** Creates an entry at this path. */
type Create = (path: string) => Promise<void>;

/**
 * Fills a new folder from a source that is not trusted. Nothing is written through a link or over
 * another entry, and no link leads out. Nobody may write the files. Everybody may read them, unless
 * the source says that they are private. The files of `addFile` may wait until `flush`.
 *
 * Its methods throw ExecutorError `spec-unsupported` for an entry that breaks these rules, and the
 * errors of the system.
 */
export class SafeTreeWriter {
  readonly #root: string;
  /** The folders created by this writer, which are therefore not symlinks. */
  readonly #folders = new Set<string>(["."]);
  readonly #batch: (() => Promise<void>)[] = [];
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

  async addFile(
    name: string,
    header: Owner & { readonly size: number },
    content: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const isSmall = header.size <= BATCHED_FILE_BYTES_MAX;
    // A copy, because a part would keep all of the buffer in which it has arrived.
    const chunks = isSmall ? [Buffer.concat(await Array.fromAsync(content))] : content;
    const create: Create = async (path) => {
      await using file = await open(path, "wx");
      for await (const chunk of chunks) await file.writeFile(chunk);
      await file.chmod((header.mode & 0o100) === 0 ? 0o444 : 0o555);
      await keepPrivate(path, header);
    };
    await (isSmall ? this.#addToBatch(name, create) : this.#add(name, create));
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
  async addTree(root: string): Promise<void> {
    await this.#addEntries(root, ".");
    await this.flush();
  }

  async #addEntries(root: string, folder: string): Promise<void> {
    for (const entry of await readdir(join(root, folder), { withFileTypes: true })) {
      const name = posix.join(folder, entry.name);
      if (entry.isSymbolicLink()) await this.addLink(name, await readlink(join(root, name)));
      else if (entry.isDirectory()) {
        await this.addFolder(name, await stat(join(root, name)));
        await this.#addEntries(root, name);
      } else await this.#addToBatch(name, (path) => linkOrCopy(join(root, name), path));
    }
  }

  /** Creates the files that still wait. When it fails, no work goes on in the folder. */
  async flush(): Promise<void> {
    const results = await Promise.allSettled(this.#batch.splice(0).map((create) => create()));
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  async #add(name: string, create: Create): Promise<void> {
    await this.#admit(name);
    await this.#create(name, create);
  }

  async #addToBatch(name: string, create: Create): Promise<void> {
    await this.#admit(name);
    if (this.#batch.push(() => this.#create(name, create)) === BATCH_FILES) await this.flush();
  }

  /** Checks and counts an entry, and creates its folder. */
  async #admit(name: string): Promise<void> {
    if (name.split("/").some((part) => ["", ".", ".."].includes(part)) || name.includes("\0")) {
      throw unsupported(`the path ${JSON.stringify(name)} is not inside the folder`);
    }
    if (++this.#entries > BUNDLE_FILES_MAX) {
      throw unsupported(`it has more than ${BUNDLE_FILES_MAX} files`);
    }
    await this.addFolder(posix.dirname(name));
  }

  async #create(name: string, create: Create): Promise<void> {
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
