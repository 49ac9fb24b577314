import { mkdir, readdir, rename, stat, utimes, writeFile } from "node:fs/promises";
import { uptime } from "node:os";
import { join } from "node:path";
import { orAborted } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { BUNDLE_KEPT_MS } from "../limits.ts";
import { ignoreMissing, isAccessible } from "../system/files.ts";
import { syncAllFileSystems, syncFileSystem } from "../system/sync.ts";
import { removeTree } from "../system/remove-tree.ts";

/**
 * Delay before a new bundle is synced to disk. A power failure before that means fetching it again.
 */
const BUNDLE_SYNC_DELAY_MS = 30_000;

/**
 * Folders that are named by a digest, and are either complete or absent. A folder's mtime records
 * its last use.
 *
 *     HEX/files/    the content
 *     HEX/made      written before it gets its name
 *     HEX/synced    written when the content is on the disk
 *     HEX.draft/    being made or deleted
 */
export class FolderCache {
  readonly directory: string;
  readonly #clock: AgentClock;
  /** The work on each folder. It never rejects. */
  readonly #busy = new Map<string, Promise<unknown>>();
  readonly #unsynced: string[] = [];

  constructor(directory: string, clock: AgentClock) {
    this.directory = directory;
    this.#clock = clock;
  }

  /**
   * The folder for a digest. Its content is in `files`; the caller may store other files beside
   * that.
   */
  folderOf(digest: string): string {
    return join(this.directory, digest.slice("sha256:".length));
  }

  /**
   * Ensures that the folder exists. If it does not, `fill` must create `files` in the folder passed
   * to it.
   */
  provide(
    digest: string,
    signal: AbortSignal,
    fill: (folder: string) => Promise<void>,
  ): Promise<void> {
    const folder = this.folderOf(digest);
    return this.#withFolderLock(folder, signal, async (draft) => {
      if (!(await isIntact(folder))) {
        await remove(folder, draft);
        await mkdir(draft, { recursive: true, mode: 0o700 });
        try {
          await fill(draft);
          await writeFile(join(draft, "made"), "");
          await rename(draft, folder);
          this.#syncSoon(folder);
        } finally {
          await removeTree(draft);
        }
      }
      await this.touch(digest);
    });
  }

  /**
   * Updates the time of last use. Never rejects: a disk that has become read-only must not keep a
   * task from starting.
   */
  async touch(digest: string): Promise<void> {
    const now = new Date(this.#clock.now());
    await utimes(this.folderOf(digest), now, now).catch(() => undefined);
  }

  /**
   * Deletes the folders that have not been used for a day, and drafts of earlier agents. Skips
   * those that cannot be deleted.
   */
  async sweep(signal: AbortSignal): Promise<void> {
    for (const name of (await readdir(this.directory).catch(ignoreMissing)) ?? []) {
      const folder = join(this.directory, name.replace(/\.draft$/, ""));
      await this.#withFolderLock(folder, signal, async (draft) => {
        const usedAtMs = (await stat(folder).catch(ignoreMissing))?.mtimeMs ?? -Infinity;
        if (this.#clock.now() - usedAtMs > BUNDLE_KEPT_MS) await remove(folder, draft);
      }).catch(() => signal.throwIfAborted());
    }
  }

  /**
   * Schedules a background sync. One call for the whole file system is far cheaper than one for
   * each file, and no task waits for it.
   */
  #syncSoon(folder: string): void {
    if (this.#unsynced.push(folder) > 1) return;
    const sync = async (folders: readonly string[]): Promise<void> => {
      if (process.platform === "linux") await syncFileSystem(this.directory);
      else await syncAllFileSystems();
      for (const each of folders) await writeFile(join(each, "synced"), "");
    };
    // After a failure, the folders are fetched again when the machine has restarted.
    this.#clock.setTimer(
      BUNDLE_SYNC_DELAY_MS,
      () => void sync(this.#unsynced.splice(0)).catch(() => undefined),
    );
  }

  async #withFolderLock(
    folder: string,
    signal: AbortSignal,
    work: (draft: string) => Promise<void>,
  ): Promise<void> {
    for (let other = this.#busy.get(folder); other; other = this.#busy.get(folder)) {
      await orAborted(other, signal);
    }
    const done = work(`${folder}.draft`).finally(() => this.#busy.delete(folder));
    this.#busy.set(
      folder,
      done.catch(() => undefined),
    );
    await done;
  }
}

/**
 * Whether a folder can be trusted. Files that were not synced before the machine stopped may be
 * empty.
 */
async function isIntact(folder: string): Promise<boolean> {
  if (!(await isAccessible(join(folder, "files")))) return false;
  if (await isAccessible(join(folder, "synced"))) return true;
  const made = await stat(join(folder, "made")).catch(ignoreMissing);
  return made !== undefined && made.mtimeMs > Date.now() - uptime() * 1000;
}

/**
 * Deletes a folder. It is renamed first, so that a crash leaves no partial folder under its name.
 */
async function remove(folder: string, draft: string): Promise<void> {
  await removeTree(draft);
  await rename(folder, draft).catch(ignoreMissing);
  await removeTree(draft);
}
